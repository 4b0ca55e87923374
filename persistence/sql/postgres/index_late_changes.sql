-- For changed_orders.sql. Most orders never change after their first hour, so the index stays small.
CREATE INDEX CONCURRENTLY orders_changed_late ON orders (updated_at_ms, created_at_ms, performance_id, order_id)
WHERE updated_at_ms - created_at_ms > 3600000
