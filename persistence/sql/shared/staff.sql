SELECT staff_id, email, display_name, role, created_by, created_at_ms, expires_at_ms, removed_at_ms
FROM staff WHERE $1 OR removed_at_ms IS NULL ORDER BY staff_id LIMIT $2
