INSERT INTO order_contact (
    buyer_id, performance_id, hold_id, received_order_id, name, email, phone, language, email_key, search_text, payer_id,
    is_account, terms_version, secret, corrections, updated_at_ms, review_at_ms, is_disowned, cleared_fields, is_gift,
    payer_name, payer_email, payer_phone, payer_email_key, payer_mailbox_key, typed_email
) VALUES (
    $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13,
    $14, $15, $16, $17, $18, $19, $20, $21, $22, $23, $24, $25, $26
)
ON CONFLICT (buyer_id, performance_id, hold_id) DO UPDATE SET
    received_order_id = excluded.received_order_id, name = excluded.name, email = excluded.email, phone = excluded.phone,
    language = excluded.language, email_key = excluded.email_key, search_text = excluded.search_text, payer_id = excluded.payer_id,
    is_account = excluded.is_account, terms_version = excluded.terms_version, secret = excluded.secret,
    corrections = excluded.corrections, updated_at_ms = excluded.updated_at_ms, review_at_ms = excluded.review_at_ms,
    is_disowned = excluded.is_disowned, cleared_fields = excluded.cleared_fields, is_gift = excluded.is_gift,
    payer_name = excluded.payer_name, payer_email = excluded.payer_email, payer_phone = excluded.payer_phone,
    payer_email_key = excluded.payer_email_key, payer_mailbox_key = excluded.payer_mailbox_key,
    typed_email = excluded.typed_email
