-- `name` is set too, so that the search index follows.
UPDATE order_contact SET
    name = name, payer_name = '', payer_email = '', payer_phone = '', payer_email_key = NULL, payer_mailbox_key = NULL
WHERE (buyer_id, performance_id, hold_id) IN (
    SELECT buyer_id, performance_id, hold_id FROM order_contact WHERE payer_id = $1 AND is_gift = 1
    UNION SELECT buyer_id, performance_id, hold_id FROM order_contact
    WHERE payer_email_key IN (SELECT email_key FROM sign_in_address WHERE buyer_id = $1)
)
