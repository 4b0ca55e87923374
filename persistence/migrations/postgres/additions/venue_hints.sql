-- The front and the wheelchair categories that UpdateVenue has set; NULL while those of the import hold.
ALTER TABLE venue_changes ADD COLUMN hints bytea;
