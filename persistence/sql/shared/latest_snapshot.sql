-- The last column is the time of its last entry as the journal has it.
SELECT snapshot.performance_id, bucket, epoch, snapshot.sequence, at_ms, body, rests, hash, made_by, names_hash,
    coalesce((SELECT erasures FROM performance WHERE performance.performance_id = $1), 0),
    (
        SELECT last.at_ms FROM journal AS last
        WHERE last.performance_id = $1 AND last.sequence + last.entries - 1 = snapshot.sequence
            AND last.sequence = (SELECT max(sequence) FROM journal WHERE performance_id = $1 AND journal.sequence <= snapshot.sequence)
    )
FROM snapshot
LEFT JOIN state_hash
    ON state_hash.performance_id = snapshot.performance_id AND state_hash.sequence = snapshot.sequence
WHERE snapshot.performance_id = $1
ORDER BY snapshot.sequence DESC
LIMIT 1
