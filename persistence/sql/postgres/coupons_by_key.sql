-- Asked as a JSON array of [member, occasion] of one campaign; answered with the occasion before the coupon. The limit makes PostgreSQL look
-- each one up. As a join it reads the whole campaign for each batch, when its statistics are from before the campaign has grown.
SELECT c.issue_key, c.coupon_id, c.campaign_id, c.member_id, c.request_id, c.fingerprint, c.state, c.returns_on_refund, c.issued_at_ms, c.expires_at_ms,
    c.reserved_performance, c.reserved_hold, c.reserved_at_ms, c.order_performance, c.order_id
FROM jsonb_array_elements($2::jsonb) AS asked (value), LATERAL (
    SELECT * FROM coupon WHERE campaign_id = $1 AND member_id = asked.value ->> 0 AND issue_key = asked.value ->> 1 LIMIT 1
) AS c
