SELECT performance_id, scanner, created_by, expires_at_ms FROM scanner_pairing
WHERE created_by IN (SELECT value ->> 0 FROM {rows}) AND expires_at_ms > $2
ORDER BY performance_id, scanner LIMIT $3
