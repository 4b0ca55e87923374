SELECT mail_id, kind, organiser, performance_id, buyer_id, order_id, details, queue, created_at_ms,
    state, tries, answer, ready_at_ms, due_at_ms
FROM mail
WHERE {buyer} AND $2 IN ('', performance_id) AND $3 IN ('', organiser) AND $4 IN ('', state) AND (created_at_ms, mail_id) < ($5, $6)
ORDER BY created_at_ms DESC, mail_id DESC
LIMIT $7
