-- One that a payment has, or has used, is left alone. One that has expired counts as changed, so that the request is recorded.
UPDATE coupon
SET state = 'EXPIRED', expires_at_ms = CASE WHEN state = 'ISSUED' AND expires_at_ms > $2 THEN $2 ELSE expires_at_ms END
WHERE coupon_id = $1 AND state IN ('ISSUED', 'EXPIRED')
