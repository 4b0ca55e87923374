SELECT code_key, set_id, batch_id, code, buyers_max, buyers, revoked_at_ms
FROM access_code
WHERE batch_id = $1
