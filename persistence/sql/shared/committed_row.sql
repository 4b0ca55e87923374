-- The row at a place in the order of commits; the columns are those of committed_rows.sql.
SELECT sequence, epoch, at_ms, kind, body, entries, checksum, chain, rewritten,
    commit_copy <> journal.commit_number, (
        SELECT CASE WHEN previous.commit_copy <> previous.commit_number THEN NULL ELSE previous.chain END
        FROM journal AS previous
        WHERE previous.performance_id = $2 AND previous.sequence < $3
        ORDER BY previous.sequence DESC
        LIMIT 1
    ), (
        SELECT names FROM journal_names
        WHERE journal_names.performance_id = journal.performance_id AND journal_names.sequence = journal.sequence
    ), commit_number, performance_id
FROM journal
WHERE commit_number = $1 AND performance_id = $2 AND sequence = $3
