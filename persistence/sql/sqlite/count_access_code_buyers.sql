-- Keys as a JSON array.
UPDATE access_code SET buyers = buyers + $2 WHERE code_key IN (SELECT value FROM json_each($1))
