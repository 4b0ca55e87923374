-- Rows of the outbox in the order of their commits: those behind the row ($1, $2), of commits below $3.
SELECT commit_number, number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by, is_damaged
FROM checked_outbox
WHERE commit_number >= $1 AND commit_number < $3 AND (commit_number > $1 OR number > $2)
ORDER BY commit_number, number
LIMIT 500
