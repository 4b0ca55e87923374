-- Claims as a JSON array of arrays: request id in hexadecimal digits, fingerprint, coupon, its expiry.
INSERT INTO coupon_claim (request_id, fingerprint, coupon_id, expires_at_ms)
SELECT unhex(value ->> 0), value ->> 1, value ->> 2, value ->> 3
FROM json_each($1)
WHERE true
ON CONFLICT DO NOTHING
