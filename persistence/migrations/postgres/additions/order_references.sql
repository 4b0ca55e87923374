-- The shop's own reference for an order. index_references.sql builds its index.

-- A running vacuum gives way after a second.
SET LOCAL lock_timeout = '10s';
LOCK TABLE orders IN SHARE UPDATE EXCLUSIVE MODE;
SET LOCAL lock_timeout = '1s';

ALTER TABLE orders ADD COLUMN reference text COLLATE "C";
