-- The campaign's coupons may be many, so the expressions leave only the members' index.
WITH checkout AS (
    SELECT buyer_id, payer_id FROM order_contact WHERE payer_id {is_listed}
    UNION SELECT buyer_id, payer_id FROM order_contact WHERE mailbox_key = $2
    UNION SELECT buyer_id, payer_id FROM order_contact WHERE payer_mailbox_key = $2
)
SELECT * FROM coupon
WHERE campaign_id || '' = $3 AND state || '' IN ('RESERVED', 'REDEEMED') AND member_id IN (
    SELECT value ->> 0 FROM {rows} UNION SELECT buyer_id FROM checkout UNION SELECT payer_id FROM checkout
)
ORDER BY coupon_id + 0
