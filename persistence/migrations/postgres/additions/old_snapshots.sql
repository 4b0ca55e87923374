-- No program reads snapshots of formats 1 to 4, or can check their hashes. The journal has all that is in them.
DELETE FROM snapshot WHERE substring(body FROM 1 FOR 1) < '\x05'::bytea;
DELETE FROM state_hash WHERE has_names;
ALTER TABLE state_hash DROP COLUMN has_names;
