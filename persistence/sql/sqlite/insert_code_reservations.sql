-- A JSON array of arrays: id, key, buyer, request, tickets, for how many milliseconds it may be pending.
INSERT INTO access_code_reservation (reservation_id, code_key, buyer_id, request, tickets, pending_until_ms)
SELECT value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4,
    CAST(unixepoch('subsec') * 1000 AS INTEGER) + (value ->> 5)
FROM json_each($1) AS sent
