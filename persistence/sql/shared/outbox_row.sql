SELECT commit_number, number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by, is_damaged
FROM checked_outbox
WHERE commit_number = $1 AND number = $2
