-- Ids as a JSON array.
SELECT batch_id, grade, performances, created_at_ms, tickets_max, frees_when_unused, show_id
FROM access_code_batch
WHERE batch_id = ANY (ARRAY(SELECT json_array_elements_text($1::json)))
