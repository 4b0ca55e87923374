-- Codes as a JSON array of arrays: key, code.
INSERT INTO access_code (code_key, code, set_id, batch_id, buyers_max)
SELECT value ->> 0, value ->> 1, $2, $3, $4
FROM json_each($1)
-- SQLite would take ON for a join without it.
WHERE true
ON CONFLICT DO NOTHING
