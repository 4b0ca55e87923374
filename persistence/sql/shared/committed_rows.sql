-- Rows of all journals in the order of their commits: those behind the row ($1, $2, $3), of commits below $4. At most 500 rows, and no
-- further one once they have 256 KiB. There are none if the row ($1, $2, $3) is gone: a failover may have lost it, and the numbers after it
-- are given again.
-- The columns are those of journal.sql, and then the number of the commit and the performance. Nothing follows a row with a damaged
-- number: a reader may have missed that one. The joined table comes second on both databases.
WITH page AS (
    SELECT commit_number, performance_id, sequence, length(body) AS size
    FROM journal
    -- SQLite starts its search of the index at the first lower bound. The second one only selects that partial index.
    WHERE commit_number >= $1 AND commit_number > 0 AND commit_number < $4
        AND (commit_number > $1 OR (performance_id, sequence) > ($2, $3))
        AND ($2 = '' OR EXISTS (
            SELECT 1 FROM journal AS known
            WHERE known.performance_id = $2 AND known.sequence = $3 AND known.commit_number = $1
        ))
    ORDER BY commit_number, performance_id, sequence
    LIMIT 500
),
measured AS (
    SELECT commit_number, performance_id, sequence,
        sum(size) OVER (ORDER BY commit_number, performance_id, sequence) - size AS size_before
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
ORDER BY measured.commit_number, measured.performance_id, measured.sequence
