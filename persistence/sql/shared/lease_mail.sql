-- The condition is repeated, so that the second of two senders takes nothing after it has waited for the first.
UPDATE mail SET due_at_ms = $3
WHERE mail_id IN (SELECT mail_id FROM mail WHERE state = 'WAITING' AND queue = $1 AND due_at_ms <= $2 ORDER BY due_at_ms LIMIT $4)
    AND state || '' = 'WAITING' AND due_at_ms + 0 <= $2
RETURNING mail_id, kind, organiser, performance_id, buyer_id, order_id, details, queue, created_at_ms,
    state, tries, answer, ready_at_ms, due_at_ms
