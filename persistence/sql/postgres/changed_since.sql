-- A part of changed_orders.sql. A B-tree would read the changes of all later orders too.
int8range(created_at_ms, greatest(created_at_ms, updated_at_ms)) @> $4 - 1
