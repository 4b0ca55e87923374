-- Each run that may have a lease: its name, its row, which changes with each renewal, and its lease if it tells it.
-- The row is read as JSON, because older formats lack some of its columns.
SELECT node_id, stored::text, nullif((stored ->> 'lease_ms')::bigint, 0)
FROM node, to_jsonb(node) AS stored
WHERE state <> 'DEAD' OR (stored ->> 'crashed_run')::bigint = incarnation
ORDER BY node_id
