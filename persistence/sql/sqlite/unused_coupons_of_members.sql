-- For each of these members, the coupon of a campaign that is unused at $3 and expires last, if there is one.
-- "+ 0" keeps the planner from the index of expiry times, which has the coupons of all members.
SELECT c.coupon_id, c.campaign_id, c.member_id, c.request_id, c.fingerprint, c.state, c.returns_on_refund, c.issued_at_ms, c.expires_at_ms,
    c.reserved_performance, c.reserved_hold, c.reserved_at_ms, c.order_performance, c.order_id
FROM json_each($2) AS asked
CROSS JOIN coupon c ON c.coupon_id = (
    SELECT coupon_id FROM coupon WHERE campaign_id = $1 AND member_id = asked.value AND state = 'ISSUED' AND expires_at_ms + 0 > $3
    ORDER BY expires_at_ms + 0 DESC, coupon_id LIMIT 1
)
