-- The rows that have entries from $2 on: those that begin before $3, and the next one. That one tells a missing row from the end of the
-- journal. One that begins there is read whatever it says of its length, which may be damaged. The last columns are whether the number
-- of the commit is damaged, the chain of the row before, and the names of buyers. That chain is looked up for the first row alone: the others
-- follow the row before them.
SELECT sequence, epoch, at_ms, kind, body, entries, checksum, chain, rewritten, commit_copy <> commit_number,
    CASE WHEN checksum IS NOT NULL AND sequence <= $2 THEN (
        SELECT previous.chain FROM journal AS previous
        WHERE previous.performance_id = $1 AND previous.sequence < journal.sequence
        ORDER BY previous.sequence DESC
        LIMIT 1
    ) END, (
        SELECT names FROM journal_names
        WHERE journal_names.performance_id = journal.performance_id AND journal_names.sequence = journal.sequence
    )
FROM journal
WHERE performance_id = $1
    AND sequence >= coalesce((SELECT max(sequence) FROM journal WHERE performance_id = $1 AND sequence <= $2), 0)
    AND (sequence >= $2 OR entries > $2 - sequence)
    AND sequence <= coalesce(
        (SELECT min(sequence) FROM journal WHERE performance_id = $1 AND sequence >= $3), 9223372036854775807)
-- Names behind the end of the journal tell that its last row is missing: it is returned as a damaged one of no entries.
UNION ALL
SELECT sequence, 0, 0, '', names, 0, NULL, NULL, NULL, TRUE, NULL, NULL
FROM journal_names
WHERE performance_id = $1 AND sequence <= $3
    AND sequence > coalesce((SELECT max(sequence) FROM journal WHERE performance_id = $1), 0)
ORDER BY sequence
