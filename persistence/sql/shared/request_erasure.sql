-- The update changes nothing, and makes the statement return an earlier row.
INSERT INTO erasure_request (buyer_id, created_at_ms) VALUES ($1, $2)
ON CONFLICT (buyer_id) DO UPDATE SET buyer_id = excluded.buyer_id RETURNING created_at_ms
