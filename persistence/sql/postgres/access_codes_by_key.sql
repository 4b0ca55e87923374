-- Keys as a JSON array.
SELECT code_key, set_id, batch_id, code, buyers_max, buyers, revoked_at_ms, times_freed
FROM access_code
WHERE code_key = ANY (ARRAY(SELECT json_array_elements_text($1::json)))
