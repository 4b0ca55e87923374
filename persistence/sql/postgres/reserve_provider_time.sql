INSERT INTO provider_rate (queue, free_at) VALUES ($1, (extract(epoch FROM clock_timestamp()) * 1000)::bigint + $2)
ON CONFLICT (queue) DO UPDATE
SET free_at = least(greatest(provider_rate.free_at + $2, excluded.free_at), excluded.free_at + $3)
RETURNING free_at - $2 - (extract(epoch FROM clock_timestamp()) * 1000)::bigint
