UPDATE access_code SET revoked_at_ms = coalesce(revoked_at_ms, $3)
WHERE code_key = $1 AND set_id = $2
RETURNING code_key, set_id, batch_id, code, buyers_max, buyers, revoked_at_ms, times_freed
