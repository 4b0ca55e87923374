-- No program reads snapshots of formats 1 to 4, or can check their hashes. The journal has all that is in them.
DELETE FROM snapshot WHERE substr(body, 1, 1) < x'05';
DELETE FROM state_hash WHERE has_names;
ALTER TABLE state_hash DROP COLUMN has_names;
