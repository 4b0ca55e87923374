SELECT code_key, set_id, batch_id, code, buyers_max, buyers, revoked_at_ms, times_freed
FROM access_code
WHERE set_id = $1 AND code_key > $2
ORDER BY code_key
LIMIT $3
