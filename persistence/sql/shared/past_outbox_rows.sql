-- Rows of the outbox by number: those behind $1, of commits below $2.
SELECT commit_number, number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by
FROM outbox
WHERE number > $1 AND commit_number < $2
ORDER BY number
LIMIT 500
