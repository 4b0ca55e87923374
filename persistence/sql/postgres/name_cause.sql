-- Says that $1 has caused the $2 rows that this transaction has added to the outbox.
UPDATE outbox SET caused_by = $1 WHERE commit_number = pg_current_xact_id()::text::bigint AND $2 > 0
