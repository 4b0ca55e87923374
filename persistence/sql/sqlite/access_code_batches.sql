-- Ids as a JSON array.
SELECT batch_id, grade, performances, created_at_ms, tickets_max, frees_when_unused, show_id
FROM access_code_batch
WHERE batch_id IN (SELECT value FROM json_each($1))
