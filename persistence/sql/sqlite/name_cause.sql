-- Says that $1 has caused the $2 rows that this transaction has added to the outbox. Nobody else writes meanwhile, so they are the last.
UPDATE outbox SET caused_by = $1 WHERE number IN (SELECT number FROM outbox ORDER BY number DESC LIMIT $2)
