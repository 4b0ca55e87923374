-- A part of changed_orders.sql.
updated_at_ms >= $4
