SELECT version,
    (
        SELECT json_group_array(json_array(
            node_id, incarnation, address, weight, state, lease_until_ms - now_ms,
            crashed_run = incarnation) ORDER BY node_id)
        FROM node CROSS JOIN clock
    ),
    (
        SELECT json_group_array(json_array(node, incarnation, json(buckets), json(epochs)))
        FROM (
            SELECT node, incarnation, json_group_array(bucket) AS buckets, json_group_array(epoch) AS epochs
            FROM bucket_owner GROUP BY node, incarnation
        )
    ),
    (SELECT json_group_array(json_array(performance_id, bucket, node) ORDER BY performance_id) FROM pin)
FROM cluster_view
