-- One page of the performances of some buckets, and whether each may have something due: unless no row of its journal begins after the
-- entry after which it went to rest. Both are one step in an index.
--   $3 bytes with $4 at the place of each bucket. Not a text: PostgreSQL would count its characters anew for every performance.
SELECT performance_id,
    coalesce((SELECT max(sequence) FROM journal WHERE journal.performance_id = performance.performance_id), 0)
    > coalesce((SELECT max(sequence) FROM snapshot WHERE snapshot.performance_id = performance.performance_id AND rests), 0)
FROM performance
WHERE performance_id > $1 AND substr($3, bucket + 1, 1) = $4
ORDER BY performance_id
LIMIT $2
