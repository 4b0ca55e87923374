-- Asked as a JSON array of request ids in hexadecimal digits. Each coupon comes as its request got it: unused, and with the date of then.
SELECT coupon_id, campaign_id, member_id, request_id, fingerprint, 'ISSUED' AS state, returns_on_refund, issued_at_ms, expires_at_ms,
    CAST(NULL AS text) AS reserved_performance, CAST(NULL AS bigint) AS reserved_hold, CAST(NULL AS bigint) AS reserved_at_ms,
    CAST(NULL AS text) AS order_performance, CAST(NULL AS bigint) AS order_id
FROM (
    SELECT coupon_id, campaign_id, member_id, request_id, fingerprint, returns_on_refund, issued_at_ms,
        coalesce(first_expires_at_ms, expires_at_ms) AS expires_at_ms
    FROM coupon
    WHERE request_id = ANY (ARRAY(SELECT decode(value, 'hex') FROM json_array_elements_text($1::json) AS asked (value)))
    UNION ALL
    SELECT coupon_id, campaign_id, member_id, claim.request_id, claim.fingerprint, returns_on_refund, issued_at_ms, claim.expires_at_ms
    FROM coupon_claim claim
    JOIN coupon USING (coupon_id)
    WHERE claim.request_id = ANY (ARRAY(SELECT decode(value, 'hex') FROM json_array_elements_text($1::json) AS asked (value)))
) AS answered
