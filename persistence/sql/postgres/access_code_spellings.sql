-- Folded keys as a JSON array.
SELECT code_key FROM access_code WHERE fold_code_key(code_key) = ANY (ARRAY(SELECT json_array_elements_text($1::json)))
