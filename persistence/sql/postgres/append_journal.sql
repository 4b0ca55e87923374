-- All entries or none. FOR SHARE, because a takeover's UPDATE has to wait for this commit, or this statement for the
-- takeover, after which the epoch no longer matches (FOR KEY SHARE would let both go on).
--   $1 $2 claims: bucket, epoch        $3 $4 runs: performance, the head that it follows
--   $5..$11 rows                       $12 the run of the node that writes
--   $13 the names of buyers in each row, if it has any
-- Two appends that follow the same head have a row that begins with the same number: the journal's key refuses the second.
-- A row's chain is made here, so no node has to know that of the last one.
WITH owned AS MATERIALIZED (
    SELECT o.bucket
    FROM UNNEST($1::int[], $2::bigint[]) AS claim (bucket, epoch)
    JOIN bucket_owner o ON o.bucket = claim.bucket AND o.epoch = claim.epoch AND o.incarnation = $12
    ORDER BY o.bucket
    FOR SHARE OF o
),
verdict AS MATERIALIZED (
    SELECT (SELECT count(*) FROM owned) = cardinality($1)
        AND (
            SELECT coalesce(bool_and(run.head = coalesce((
                SELECT j.sequence + j.entries - 1 FROM journal j
                WHERE j.performance_id = run.performance_id
                ORDER BY j.sequence DESC
                LIMIT 1
            ), 0)), true)
            FROM UNNEST($3::text[], $4::bigint[]) AS run (performance_id, head)
        ) AS is_good
),
named AS (
    INSERT INTO journal_names (performance_id, sequence, names)
    SELECT performance_id, sequence, names
    FROM UNNEST($5::text[], $6::bigint[], $13::bytea[]) AS sent (performance_id, sequence, names)
    WHERE names IS NOT NULL AND (SELECT is_good FROM verdict)
)
INSERT INTO journal (performance_id, sequence, epoch, at_ms, body, entries, checksum, kind, chain)
SELECT sent.*, '', sha256(coalesce((
        SELECT j.chain FROM journal j WHERE j.performance_id = sent.performance_id ORDER BY j.sequence DESC LIMIT 1
    ), '') || sent.checksum)
FROM UNNEST($5::text[], $6::bigint[], $7::bigint[], $8::bigint[], $9::bytea[], $10::bigint[], $11::bytea[])
    AS sent (performance_id, sequence, epoch, at_ms, body, entries, checksum)
WHERE (SELECT is_good FROM verdict)
