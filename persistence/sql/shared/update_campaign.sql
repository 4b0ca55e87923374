-- Unless it has changed since it was read, or has more coupons than it would have then.
UPDATE coupon_campaign
SET display_name = $2, terms = $3, stock = $4, per_member_max = $5, opens_at_ms = $6, ends_at_ms = $7, updated_at_ms = $8,
    promo_key = $10
WHERE campaign_id = $1 AND updated_at_ms = $9 AND ($4 IS NULL OR issued <= $4)
