-- Behind all rows that can be seen, also those which wait for a lower transaction.
SELECT 1 + greatest(
    0,
    (SELECT max(commit_number) FROM journal WHERE commit_number > 0),
    (SELECT max(commit_number) FROM outbox)
)
