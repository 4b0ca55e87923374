-- The erasure deletes the only link to the member's former id.
INSERT INTO erasure_request (buyer_id, created_at_ms)
SELECT former_id, COALESCE((SELECT created_at_ms FROM job WHERE job_id = $2), 0)
FROM sign_in_address WHERE buyer_id = $1 AND former_id IS NOT NULL
ON CONFLICT DO NOTHING
