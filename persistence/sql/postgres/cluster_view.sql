-- One statement, so that everything is of one moment. Every node reads it at each handoff, so an owner is named once for all its buckets.
SELECT version,
    (
        SELECT coalesce(json_agg(json_build_array(
            node_id, incarnation, address, weight, state, lease_until_ms - now_ms,
            (crashed_run = incarnation)::int) ORDER BY node_id), '[]')::text
        FROM node CROSS JOIN clock
    ),
    (
        SELECT coalesce(json_agg(json_build_array(node, incarnation, buckets, epochs)), '[]')::text
        FROM (
            SELECT node, incarnation, array_agg(bucket) AS buckets, array_agg(epoch) AS epochs
            FROM bucket_owner GROUP BY node, incarnation
        ) AS run
    ),
    (
        SELECT coalesce(json_agg(json_build_array(performance_id, bucket, node) ORDER BY performance_id), '[]')::text
        FROM pin
    )
FROM cluster_view
