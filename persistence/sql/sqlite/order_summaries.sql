-- Asked as a JSON array of [performance, order].
SELECT o.performance_id, o.order_id, o.buyer_id, o.amount_minor, o.currency, CAST(o.seats AS TEXT), CAST(o.details AS TEXT)
FROM json_each($1) AS asked
CROSS JOIN orders o ON o.performance_id = asked.value ->> 0 AND o.order_id = asked.value ->> 1
