-- Returns whether the epoch is the owner's. The newest snapshot before this one stays, unless the
-- performance rests after it ($8); all older ones go.
-- No lock on the owner: a handoff would wait for it, with nobody served, and to write many megabytes takes a while. An owner that has just
-- changed does no harm, since written entries do not change, nor does what follows from them. But names may have been erased since the
-- journal was read ($12): whoever erases one waits for this statement, or this one for them, and then there is nothing to keep.
-- A large one has $14 parts, written before under the number $13. A failover may have lost some of them.
WITH owned AS MATERIALIZED (
    SELECT bucket FROM bucket_owner WHERE bucket = $3 AND epoch = $4 AND incarnation = $7
),
named AS MATERIALIZED (
    SELECT erasures FROM performance WHERE performance_id = $1 FOR SHARE
),
wanted AS MATERIALIZED (
    SELECT last.at_ms
    FROM owned, journal AS last
    WHERE coalesce((SELECT erasures FROM named), 0) = $12
        AND last.performance_id = $1 AND last.sequence + last.entries - 1 = $2
        AND last.sequence = (SELECT max(sequence) FROM journal WHERE performance_id = $1 AND sequence <= $2)
        AND last.at_ms = $5
        AND NOT EXISTS (SELECT FROM snapshot WHERE performance_id = $1 AND sequence > $2)
        AND $14 = (
            SELECT count(*) FROM snapshot_part
            WHERE performance_id = $1 AND attempt = $13::bigint AND written_at > now() - interval '10 minutes'
        )
),
pruned AS (
    DELETE FROM snapshot
    WHERE EXISTS (SELECT FROM wanted)
        AND performance_id = $1
        AND sequence < CASE WHEN $8 THEN $2
            ELSE (SELECT max(sequence) FROM snapshot WHERE performance_id = $1 AND sequence < $2) END
),
replaced AS (
    DELETE FROM snapshot_part
    WHERE EXISTS (SELECT FROM wanted)
        AND performance_id = $1
        AND attempt = (SELECT attempt FROM snapshot WHERE performance_id = $1 AND sequence = $2)
),
put AS (
    INSERT INTO snapshot (performance_id, sequence, bucket, epoch, at_ms, body, rests, names_hash, attempt)
    SELECT $1, $2, $3, $4, wanted.at_ms, $6, $8, $11::bytea, $13::bigint FROM wanted
    ON CONFLICT (performance_id, sequence) DO UPDATE SET
        bucket = excluded.bucket, epoch = excluded.epoch, at_ms = excluded.at_ms, body = excluded.body,
        rests = excluded.rests, names_hash = excluded.names_hash, attempt = excluded.attempt
),
hashed AS (
    INSERT INTO state_hash (performance_id, sequence, hash, made_by)
    SELECT $1, $2, $9::bytea, $10::text FROM wanted WHERE $9 IS NOT NULL
    ON CONFLICT (performance_id, sequence) DO UPDATE SET
        hash = excluded.hash, made_by = excluded.made_by
)
SELECT EXISTS (SELECT FROM owned)
