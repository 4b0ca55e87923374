-- It waits for no append, which could in turn wait for another of these rows.
UPDATE performance_end SET ends_at_ms = noted.ends_at_ms
FROM (
    SELECT performance_id, CAST(value ->> 2 AS BIGINT) AS ends_at_ms FROM {rows} CROSS JOIN performance_end
    WHERE performance_id = value ->> 0 AND revision = CAST(value ->> 1 AS BIGINT) {skip_locked}
) AS noted
WHERE performance_end.performance_id = noted.performance_id
