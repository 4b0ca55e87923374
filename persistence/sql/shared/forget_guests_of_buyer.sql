-- The guest id itself stays, because another person may have used that browser.
DELETE FROM contact
WHERE email_key IN (SELECT email_key FROM sign_in_address WHERE buyer_id = $1) AND buyer_id LIKE 'guest-%' AND length(buyer_id) = 26
