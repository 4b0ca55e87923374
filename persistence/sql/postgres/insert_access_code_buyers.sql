-- A JSON array of arrays: key, buyer.
INSERT INTO access_code_buyer (code_key, buyer_id)
SELECT value ->> 0, value ->> 1 FROM json_array_elements($1::json) AS pair (value)
