-- Claims as a JSON array of arrays: request id in hexadecimal digits, fingerprint, coupon, its expiry.
INSERT INTO coupon_claim (request_id, fingerprint, coupon_id, expires_at_ms)
SELECT decode(value ->> 0, 'hex'), (value ->> 1)::bigint, (value ->> 2)::bigint, (value ->> 3)::bigint
FROM json_array_elements($1::json) AS sent (value)
ON CONFLICT DO NOTHING
