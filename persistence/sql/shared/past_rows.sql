-- Rows of all journals by performance: those behind the row ($1, $2), of commits below $3. Pages are as in committed_rows.sql.
WITH page AS (
    SELECT performance_id, sequence, length(body) AS size
    FROM journal
    WHERE (performance_id, sequence) > ($1, $2) AND commit_number < $3
    ORDER BY performance_id, sequence
    LIMIT 500
),
measured AS (
    SELECT performance_id, sequence, sum(size) OVER (ORDER BY performance_id, sequence) - size AS size_before
    FROM page
)
SELECT journal.sequence, epoch, at_ms, kind, body, entries, checksum, chain, rewritten,
    commit_copy <> journal.commit_number, (
        SELECT CASE WHEN previous.commit_copy <> previous.commit_number THEN NULL ELSE previous.chain END
        FROM journal AS previous
        WHERE previous.performance_id = journal.performance_id AND previous.sequence < journal.sequence
        ORDER BY previous.sequence DESC
        LIMIT 1
    ), (
        SELECT names FROM journal_names
        WHERE journal_names.performance_id = journal.performance_id AND journal_names.sequence = journal.sequence
    ), journal.commit_number, journal.performance_id
FROM measured CROSS JOIN journal
WHERE measured.size_before < 262144
    AND journal.performance_id = measured.performance_id AND journal.sequence = measured.sequence
ORDER BY measured.performance_id, measured.sequence
