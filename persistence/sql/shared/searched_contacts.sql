SELECT buyer_id, organiser AS scope, CAST(-1 AS BIGINT) AS number, name, email, phone FROM {rows} CROSS JOIN contact
WHERE buyer_id = value ->> 0 AND organiser = value ->> 1 AND CAST(value ->> 2 AS BIGINT) < 0
UNION ALL
SELECT buyer_id, performance_id, hold_id, name, email, phone FROM {rows} CROSS JOIN order_contact
WHERE buyer_id = value ->> 0 AND performance_id = value ->> 1 AND hold_id = CAST(value ->> 2 AS BIGINT)
UNION ALL
SELECT buyer_id, performance_id, hold_id, payer_name, payer_email, payer_phone FROM {rows} CROSS JOIN order_contact
WHERE buyer_id = value ->> 0 AND performance_id = value ->> 1 AND hold_id = CAST(value ->> 2 AS BIGINT) AND is_gift = 1
