-- One part that no snapshot has, and none will: it is of the attempt $2, which is over, or older than a snapshot that is there. With $3 also one of
-- any performance whose writer must have died: put_snapshot.sql takes none that is older than ten minutes.
DELETE FROM snapshot_part
WHERE (performance_id, attempt, part) IN (
    SELECT performance_id, attempt, part
    FROM (
        SELECT performance_id, attempt, part FROM snapshot_part
        WHERE performance_id = $1
            AND (attempt = $2 OR sequence < (SELECT max(sequence) FROM snapshot WHERE performance_id = $1))
        UNION ALL
        SELECT performance_id, attempt, part FROM snapshot_part WHERE $3 AND written_at < now() - interval '15 minutes'
    ) AS left_over
    WHERE NOT EXISTS (SELECT FROM snapshot WHERE performance_id = left_over.performance_id AND attempt = left_over.attempt)
    LIMIT 1
)
