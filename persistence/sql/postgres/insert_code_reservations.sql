-- A JSON array of arrays: id, key, buyer, request, tickets, for how many milliseconds it may be pending.
INSERT INTO access_code_reservation (reservation_id, code_key, buyer_id, request, tickets, pending_until_ms)
SELECT (value ->> 0)::bigint, value ->> 1, value ->> 2, value ->> 3, (value ->> 4)::bigint,
    (extract(epoch FROM statement_timestamp()) * 1000)::bigint + (value ->> 5)::bigint
FROM json_array_elements($1::json) AS sent (value)
