INSERT INTO snapshot_part (performance_id, attempt, part, sequence, bytes) VALUES ($1, $2, $3, $4, $5)
