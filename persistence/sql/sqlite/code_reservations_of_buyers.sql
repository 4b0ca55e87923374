-- Of a JSON array of arrays (key, buyer), the reservations that count.
SELECT code_key, buyer_id, reservation_id, request, tickets, pending_until_ms IS NOT NULL, is_freed
FROM json_each($1) AS sent
CROSS JOIN access_code_reservation
WHERE code_key = sent.value ->> 0 AND buyer_id = sent.value ->> 1
    AND (pending_until_ms IS NULL OR pending_until_ms > CAST(unixepoch('subsec') * 1000 AS INTEGER))
