UPDATE mail SET state = 'WAITING', tries = 0, ready_at_ms = $3, due_at_ms = $3
WHERE state = 'FAILED' AND ($1 = '' OR performance_id = $1) AND ($2 = '' OR organiser = $2)
