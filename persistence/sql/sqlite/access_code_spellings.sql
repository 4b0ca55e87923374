-- Folded keys as a JSON array.
SELECT code_key FROM access_code WHERE folded_key IN (SELECT value FROM json_each($1))
