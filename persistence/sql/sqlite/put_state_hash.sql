INSERT INTO state_hash (performance_id, sequence, hash, made_by) VALUES ($1, $2, $3, $4)
ON CONFLICT (performance_id, sequence) DO UPDATE
SET hash = excluded.hash, made_by = excluded.made_by
