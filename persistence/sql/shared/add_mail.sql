INSERT INTO mail (mail_id, kind, organiser, performance_id, buyer_id, order_id, details, queue, created_at_ms,
    state, tries, answer, ready_at_ms, due_at_ms)
SELECT value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4, CAST(value ->> 5 AS BIGINT), value ->> 6,
    CAST(value ->> 7 AS BIGINT), CAST(value ->> 8 AS BIGINT), 'WAITING', 0, '', CAST(value ->> 9 AS BIGINT), CAST(value ->> 9 AS BIGINT)
FROM {rows} WHERE true
ON CONFLICT DO NOTHING
