-- Jumps from queue to queue in the index, so the cost does not grow with the backlog.
WITH RECURSIVE queues (queue) AS (
    SELECT min(queue) FROM mail WHERE state = 'WAITING'
    UNION ALL
    SELECT (SELECT min(mail.queue) FROM mail WHERE state = 'WAITING' AND mail.queue > queues.queue) FROM queues WHERE queues.queue IS NOT NULL
)
SELECT queue, (SELECT min(due_at_ms) FROM mail WHERE state = 'WAITING' AND mail.queue = queues.queue)
FROM queues WHERE queue IS NOT NULL
