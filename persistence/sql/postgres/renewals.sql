-- The version of the view, and each run that may have a lease. Without any there is still one row, for the version.
-- The last column tries the lock of a live run. Reading `pg_locks` would stop all other sessions for a moment.
SELECT version, node_id, incarnation, renewals, lease_until_ms, lease_ms,
    CASE WHEN state <> 'DEAD' THEN pg_try_advisory_xact_lock_shared(incarnation) ELSE false END
FROM cluster_view
LEFT JOIN node ON state <> 'DEAD' OR crashed_run = incarnation
