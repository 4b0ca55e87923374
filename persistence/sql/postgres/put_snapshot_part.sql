-- Nothing if the bucket has another owner by now: the rest would be written in vain.
INSERT INTO snapshot_part (performance_id, attempt, part, sequence, bytes)
SELECT $1, $2, $3, $4, $5 FROM bucket_owner WHERE bucket = $6 AND epoch = $7
