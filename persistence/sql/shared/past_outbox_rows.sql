-- Rows of the outbox by number: those behind $1, of commits below $2 or with a damaged number of one.
SELECT commit_number, number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by, is_damaged
FROM checked_outbox
WHERE number > $1 AND (commit_number < $2 OR commit_number <> commit_copy)
ORDER BY number
LIMIT 500
