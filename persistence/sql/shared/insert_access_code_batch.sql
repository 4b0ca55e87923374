INSERT INTO access_code_batch (batch_id, fingerprint, grade, performances, created_at_ms)
VALUES ($1, $2, $3, $4, $5)
ON CONFLICT DO NOTHING
