INSERT INTO search_queue (buyer_id, scope, number)
SELECT DISTINCT '', performance_id, order_id FROM {rows} CROSS JOIN orders
WHERE buyer_id = value ->> 0
    AND (CAST(value ->> 2 AS BIGINT) < 0 OR performance_id = value ->> 1 AND hold_id = CAST(value ->> 2 AS BIGINT))
