-- The empty text keeps the planner from reading all performances in the order of their ids.
SELECT performance.performance_id, bucket, venue_id, request_id, fingerprint, body, created_at_ms, ends_at_ms, revision,
    (SELECT body FROM performance_changes WHERE performance_changes.performance_id = listed.performance_id) AS changes
FROM (
    SELECT * FROM performance_end WHERE ends_at_ms >= $1 AND performance_id || '' > $2 ORDER BY performance_id || '' LIMIT $3
) AS listed CROSS JOIN performance
WHERE performance.performance_id = listed.performance_id
ORDER BY performance.performance_id
