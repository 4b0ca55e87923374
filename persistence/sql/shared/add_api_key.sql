INSERT INTO api_key (api_key_id, hash, roles, created_by, created_at_ms, expires_at_ms)
VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING
