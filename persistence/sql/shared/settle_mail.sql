-- The state is compared as an expression, so that the rows are found by their ids and not among all that wait.
UPDATE mail SET state = settled.new_state, tries = settled.new_tries, answer = settled.new_answer,
    ready_at_ms = settled.new_ready_at_ms, due_at_ms = settled.new_due_at_ms
FROM (
    SELECT value ->> 0 AS settled_id, value ->> 1 AS new_state, CAST(value ->> 2 AS BIGINT) AS new_tries, value ->> 3 AS new_answer,
        CAST(value ->> 4 AS BIGINT) AS new_ready_at_ms, CAST(value ->> 5 AS BIGINT) AS new_due_at_ms
    FROM {rows}
) AS settled
WHERE mail_id = settled.settled_id AND state || '' = 'WAITING' AND due_at_ms + 0 = $2
