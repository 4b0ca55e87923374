-- Codes as a JSON array of arrays: key, code.
INSERT INTO access_code (code_key, code, set_id, batch_id, buyers_max)
SELECT value ->> 0, value ->> 1, $2, $3, $4
FROM json_array_elements($1::json) AS pair (value)
-- Two imports wait for each other's codes in one order, so they cannot deadlock.
ORDER BY (value ->> 0) COLLATE "C"
ON CONFLICT DO NOTHING
