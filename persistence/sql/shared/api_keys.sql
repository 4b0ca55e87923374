SELECT api_key_id, hash, roles, created_by, created_at_ms, expires_at_ms, revoked_at_ms
FROM api_key WHERE $1 OR revoked_at_ms IS NULL ORDER BY api_key_id LIMIT $2
