-- The version of the view, and each run that may have a lease. Without any there is still one row, for the version.
SELECT version, node_id, incarnation, renewals, lease_until_ms, lease_ms, false
FROM cluster_view
LEFT JOIN node ON state <> 'DEAD' OR crashed_run = incarnation
