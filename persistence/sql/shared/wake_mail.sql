UPDATE mail SET ready_at_ms = $4, due_at_ms = $4
WHERE state = 'WAITING' AND queue = $1 AND due_at_ms > $4 AND performance_id = $2 AND kind = $3
