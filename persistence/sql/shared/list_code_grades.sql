-- $1 is a pattern for the performance's id in the list, and $2 the prefix of its organiser's keys.
-- All codes of a batch have one organiser, so the first valid code decides.
SELECT DISTINCT grade FROM access_code_batch AS batch
WHERE (performances = '[]' OR performances LIKE $1)
  AND (
    SELECT code_key LIKE $2 || '%' AND code_key NOT LIKE $2 || '%-%' FROM access_code
    WHERE batch_id = batch.batch_id AND revoked_at_ms IS NULL
    LIMIT 1
  )
LIMIT 1000
