-- For list_orders.sql.
CREATE INDEX CONCURRENTLY orders_unsettled ON orders (created_at_ms, performance_id, order_id)
WHERE state IN ('PAYING', 'AWAITING_DEPOSIT', 'REFUNDING')
