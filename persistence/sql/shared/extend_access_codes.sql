-- Appends a JSON string to an array that is not empty. It is one statement, so two additions at once both count.
UPDATE access_code_batch SET performances = rtrim(performances, ']') || ',' || $2 || ']'
WHERE batch_id = $1 AND performances NOT LIKE '%' || $2 || '%'
