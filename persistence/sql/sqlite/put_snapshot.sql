-- One that was made before names were erased ($9) is not kept: it still has them.
INSERT INTO snapshot (performance_id, sequence, bucket, epoch, at_ms, body, rests, names_hash)
SELECT $1, $2, $3, $4, last.at_ms, $6, $7, $8
FROM journal AS last
WHERE coalesce((SELECT erasures FROM performance WHERE performance_id = $1), 0) = $9
    AND last.performance_id = $1 AND last.sequence + last.entries - 1 = $2
    AND last.sequence = (SELECT max(sequence) FROM journal WHERE performance_id = $1 AND sequence <= $2)
    AND last.at_ms = $5
    AND NOT EXISTS (SELECT 1 FROM snapshot WHERE performance_id = $1 AND sequence > $2)
ON CONFLICT (performance_id, sequence) DO UPDATE SET
    bucket = excluded.bucket, epoch = excluded.epoch, at_ms = excluded.at_ms, body = excluded.body,
    rests = excluded.rests, names_hash = excluded.names_hash
