SELECT code_key, set_id, batch_id, code, buyers_max, buyers, revoked_at_ms, times_freed
FROM access_code
WHERE batch_id = $1
