-- Keys as a JSON array. The rows are locked in the order of their keys, so two nodes cannot deadlock.
SELECT code_key, set_id, batch_id, code, buyers_max, buyers, revoked_at_ms, times_freed
FROM access_code
WHERE code_key = ANY (ARRAY(SELECT json_array_elements_text($1::json)))
ORDER BY code_key
FOR UPDATE
