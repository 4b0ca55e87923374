INSERT INTO staff (staff_id, email, display_name, role, created_by, created_at_ms, expires_at_ms)
VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT DO NOTHING
