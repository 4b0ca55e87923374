-- For changed_since.sql. Most orders never change after their first hour, so the index stays small.
CREATE INDEX CONCURRENTLY orders_changed_late ON orders USING gist (int8range(created_at_ms, greatest(created_at_ms, updated_at_ms)))
WHERE updated_at_ms - created_at_ms > 3600000
