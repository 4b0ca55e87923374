-- The shop's own reference for an order. Orders without one are in no index.
ALTER TABLE orders ADD COLUMN reference TEXT;
CREATE INDEX orders_by_reference ON orders (reference, created_at_ms, performance_id, order_id) WHERE reference IS NOT NULL;
