SELECT {columns} FROM order_contact
WHERE (buyer_id, performance_id, hold_id) IN (SELECT value ->> 0, value ->> 1, CAST(value ->> 2 AS BIGINT) FROM {rows})
ORDER BY buyer_id, performance_id, hold_id LIMIT $2
