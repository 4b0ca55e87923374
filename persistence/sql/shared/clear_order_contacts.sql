-- Rows under other buyer ids. The alias is random, so it also ends their links.
UPDATE order_contact SET
    name = '', email = '', phone = '', email_key = '', search_text = '', corrections = '', typed_email = '',
    secret = $2,
    payer_id = CASE WHEN payer_id = $1 THEN $2 ELSE payer_id END
WHERE (buyer_id, performance_id, hold_id) IN (
    SELECT buyer_id, performance_id, hold_id FROM order_contact WHERE payer_id = $1
    UNION SELECT buyer_id, performance_id, hold_id FROM order_contact
    WHERE email_key IN (SELECT email_key FROM sign_in_address WHERE buyer_id = $1)
)
