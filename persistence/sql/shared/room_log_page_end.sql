-- The last batch of the page of log $1 that follows batch $2. A page ends after 1,000 batches, or with the batch that fills 1 MiB.
-- Both databases know the length of a value without reading the value.
SELECT max(sequence)
FROM (
    SELECT sequence, sum(bytes) OVER (ORDER BY sequence) - bytes AS bytes_before
    FROM (
        SELECT sequence, length(buyers) + length(body) AS bytes
        FROM waiting_room_batch
        WHERE log_id = $1 AND sequence > $2
        ORDER BY sequence
        LIMIT 1000
    ) AS batch
) AS summed
WHERE bytes_before < 1048576
