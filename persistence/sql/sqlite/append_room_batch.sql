-- Appends batch $5 to log $4, if this run ($3) owns the bucket ($1) under this epoch ($2), the room exists, and no gap is left.
INSERT INTO waiting_room_batch (log_id, sequence, epoch, buyers, body)
SELECT $4, $5, $2, $6, $7
WHERE EXISTS (SELECT 1 FROM bucket_owner WHERE bucket = $1 AND epoch = $2 AND incarnation = $3)
    AND EXISTS (SELECT 1 FROM waiting_room WHERE log_id = $4 AND room_id IS NOT NULL)
    AND ($5 = 1 OR EXISTS (SELECT 1 FROM waiting_room_batch WHERE log_id = $4 AND sequence = $5 - 1))
ON CONFLICT (log_id, sequence) DO NOTHING
