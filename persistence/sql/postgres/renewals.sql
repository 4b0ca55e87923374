-- The version of the view, and each run that may have a lease. Without any there is still one row, for the version.
-- The last column tries the lock of a live run. Reading `pg_locks` would stop all other sessions for a moment.
-- A run takes its lock with its first renewal, so a free lock before that is no sign of a crash.
SELECT version, node_id, incarnation, renewals, lease_until_ms, lease_ms,
    CASE WHEN state <> 'DEAD' AND renewals > 0 THEN pg_try_advisory_xact_lock_shared(incarnation) ELSE false END
FROM cluster_view
LEFT JOIN node ON state <> 'DEAD' OR crashed_run = incarnation
