INSERT INTO scanner_pairing (performance_id, scanner, created_by, expires_at_ms) VALUES ($1, $2, $3, $4)
ON CONFLICT (performance_id, scanner) DO UPDATE SET
    created_by = excluded.created_by, expires_at_ms = excluded.expires_at_ms
