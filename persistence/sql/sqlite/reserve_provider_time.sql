INSERT INTO provider_rate (queue, free_at) VALUES ($1, CAST(unixepoch('subsec') * 1000 AS INTEGER) + $2)
ON CONFLICT (queue) DO UPDATE
SET free_at = min(max(provider_rate.free_at + $2, excluded.free_at), excluded.free_at + $3)
RETURNING free_at - $2 - CAST(unixepoch('subsec') * 1000 AS INTEGER)
