-- For list_orders.sql. Built concurrently, because a migration would block all payments while it reads the table.
CREATE INDEX CONCURRENTLY orders_by_reference ON orders (reference, created_at_ms, performance_id, order_id)
WHERE reference IS NOT NULL
