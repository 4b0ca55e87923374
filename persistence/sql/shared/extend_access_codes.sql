-- Replaces the performances of a batch ($2) by a longer list ($3), unless they have changed.
UPDATE access_code_batch SET performances = $3 WHERE batch_id = $1 AND performances = $2
