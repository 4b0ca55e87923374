DELETE FROM sign_in WHERE email_key IN (SELECT email_key FROM sign_in_address WHERE buyer_id = $1 AND email_key <> $2)
