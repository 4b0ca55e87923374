INSERT INTO access_code_batch (
    batch_id, fingerprint, grade, performances, created_at_ms, tickets_max, frees_when_unused, show_id
)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
ON CONFLICT DO NOTHING
