SELECT mail_id, kind, organiser, performance_id, buyer_id, order_id, details, queue, created_at_ms,
    state, tries, answer, ready_at_ms, due_at_ms
FROM mail WHERE mail_id = $1
