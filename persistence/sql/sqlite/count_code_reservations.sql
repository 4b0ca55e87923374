-- The tickets of each code, and the buyers whom only reservations bind to it. Keys as a JSON array; $2 says whether
-- pending reservations count.
SELECT code_key, count(DISTINCT buyer_id) FILTER (WHERE NOT is_freed AND bound.buyer_id IS NULL),
    CAST(sum(tickets) AS bigint)
FROM access_code_reservation LEFT JOIN access_code_buyer AS bound USING (code_key, buyer_id)
WHERE code_key IN (SELECT value FROM json_each($1))
    AND (pending_until_ms IS NULL OR ($2 AND pending_until_ms > CAST(unixepoch('subsec') * 1000 AS INTEGER)))
GROUP BY code_key
