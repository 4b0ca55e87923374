SELECT {columns} FROM order_contact WHERE payer_id {is_listed}
UNION SELECT {columns} FROM order_contact WHERE mailbox_key = $2
UNION SELECT {columns} FROM order_contact WHERE payer_mailbox_key = $2
ORDER BY updated_at_ms DESC, buyer_id, performance_id, hold_id LIMIT $3
