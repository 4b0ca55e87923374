-- Keys as a JSON array.
UPDATE access_code SET buyers = buyers + $2 WHERE code_key = ANY (ARRAY(SELECT json_array_elements_text($1::json)))
