-- A union, so that each condition has its own index.
SELECT {columns} FROM order_contact WHERE buyer_id {is_listed}
UNION SELECT {columns} FROM order_contact WHERE payer_id {is_listed}
UNION SELECT {columns} FROM order_contact WHERE email_key = $2
UNION SELECT {columns} FROM order_contact WHERE payer_email_key = $2
ORDER BY updated_at_ms DESC, buyer_id, performance_id, hold_id LIMIT $3
