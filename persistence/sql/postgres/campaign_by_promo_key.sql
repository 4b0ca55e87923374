-- $2 is the folded form of $1. Older releases may have stored several spellings of it, and each finds its own campaign.
SELECT campaign_id, request_id, fingerprint, display_name, terms, stock, issued, per_member_max, opens_at_ms, ends_at_ms,
    returns_on_refund, is_birthday, created_at_ms, updated_at_ms, promo_key
FROM coupon_campaign
WHERE fold_code_key(promo_key) = $2
ORDER BY promo_key = $1 DESC, campaign_id
LIMIT 1
