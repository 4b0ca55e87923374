-- Those that were skipped stay until they are sent again.
DELETE FROM delivery
WHERE (receiver_id, performance_id, sequence, part) IN (
    SELECT receiver_id, performance_id, sequence, part FROM delivery
    WHERE receiver_id = $1 AND state IN ('DELIVERED', 'FAILED') AND tried_at_ms < $2
    LIMIT $3
)
