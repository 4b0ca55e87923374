INSERT INTO hall_claim (venue_id, start_ms, performance_id, token, expires_at_ms)
SELECT value ->> 0, CAST(value ->> 1 AS BIGINT), value ->> 2, $2, $4
-- SQLite would take ON for a join without the condition.
FROM {rows} WHERE true
-- Callers lock their rows in one order, so they cannot deadlock.
ORDER BY 1, 2
ON CONFLICT (venue_id, start_ms) DO UPDATE SET
    performance_id = excluded.performance_id,
    token = excluded.token,
    expires_at_ms = excluded.expires_at_ms
WHERE hall_claim.performance_id = excluded.performance_id OR hall_claim.expires_at_ms <= $3
