-- One part that no snapshot has, and none will: it is of the attempt $2, which is over, or older than a snapshot that is there.
DELETE FROM snapshot_part
WHERE (performance_id, attempt, part) IN (
    SELECT performance_id, attempt, part
    FROM snapshot_part AS unused
    WHERE performance_id = $1
        AND (attempt = $2 OR sequence < (SELECT max(sequence) FROM snapshot WHERE performance_id = $1))
        AND NOT EXISTS (SELECT FROM snapshot WHERE performance_id = $1 AND attempt = unused.attempt)
    LIMIT 1
)
