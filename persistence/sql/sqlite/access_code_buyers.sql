-- Of a JSON array of arrays (key, buyer), the pairs that are stored.
SELECT value ->> 0, value ->> 1
FROM json_each($1)
WHERE (SELECT true FROM access_code_buyer WHERE code_key = value ->> 0 AND buyer_id = value ->> 1)
