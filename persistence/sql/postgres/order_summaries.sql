-- Asked as a JSON array of [performance, order]. The limit makes PostgreSQL use the primary key for each order, whatever its statistics say.
SELECT o.performance_id, o.order_id, o.buyer_id, o.amount_minor, o.currency, CAST(o.seats AS TEXT), CAST(o.details AS TEXT)
FROM jsonb_array_elements($1::jsonb) AS asked (value), LATERAL (
    SELECT * FROM orders WHERE performance_id = asked.value ->> 0 AND order_id = (asked.value ->> 1)::bigint LIMIT 1
) AS o
