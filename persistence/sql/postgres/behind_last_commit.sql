-- Behind all rows that can be seen, also those which wait for a lower transaction. Nobody is to wait for a number that is damaged.
SELECT 1 + greatest(
    0,
    (SELECT max(commit_number) FROM journal WHERE commit_number > 0 AND commit_number = coalesce(commit_copy, commit_number)),
    (SELECT max(commit_number) FROM outbox WHERE commit_number = coalesce(commit_copy, commit_number))
)
