INSERT INTO delivery (receiver_id, performance_id, sequence, part, state, tries, answer, tried_at_ms)
SELECT $2, value ->> 0, CAST(value ->> 1 AS BIGINT), CAST(value ->> 2 AS BIGINT), value ->> 3, CAST(value ->> 4 AS BIGINT), value ->> 5,
    CAST(value ->> 6 AS BIGINT)
-- SQLite would take ON for a join without the condition.
FROM {rows} WHERE true
ON CONFLICT (receiver_id, performance_id, sequence, part) DO UPDATE
SET state = excluded.state, tries = excluded.tries, answer = excluded.answer, tried_at_ms = excluded.tried_at_ms
