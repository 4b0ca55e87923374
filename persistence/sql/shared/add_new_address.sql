INSERT INTO sign_in_address (email_key, buyer_id, former_id, is_chosen)
VALUES ($2, $1, (SELECT max(former_id) FROM sign_in_address WHERE buyer_id = $1), 1) ON CONFLICT DO NOTHING
