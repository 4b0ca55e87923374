INSERT INTO ticket_key (number, seed, start_ms, start_after_ms, request_id)
SELECT $1, $2, added.start_ms, $3, $4
FROM (SELECT CASE WHEN $1 = 1 THEN 0 ELSE CAST(unixepoch('subsec') * 1000 AS INTEGER) + $3 END AS start_ms) AS added
WHERE NOT EXISTS (SELECT 1 FROM ticket_key WHERE ticket_key.start_ms >= added.start_ms)
ON CONFLICT DO NOTHING
