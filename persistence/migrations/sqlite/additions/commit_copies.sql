-- The number of a row's commit is in no checksum. So it stands twice, except in rows of older releases: a damaged one is noticed.
ALTER TABLE journal ADD COLUMN commit_copy INTEGER;
