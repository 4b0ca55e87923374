-- The update changes nothing, and makes the statement return an earlier row.
INSERT INTO sign_in_address (email_key, buyer_id) VALUES ($1, $2)
ON CONFLICT (email_key) DO UPDATE SET email_key = excluded.email_key RETURNING buyer_id
