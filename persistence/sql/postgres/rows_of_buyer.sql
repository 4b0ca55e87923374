-- The next 1,000 rows of all journals behind the row ($1, $2), by performance. Each with the names beside it if $3 is among their bytes, or, if
-- there are none and it is from before form 5, whose checksums have a mark behind them, with its body. A shared row has the number of its
-- entries.
SELECT page.performance_id, page.sequence, (
        SELECT names FROM journal_names
        WHERE journal_names.performance_id = page.performance_id AND journal_names.sequence = page.sequence
            AND position($3::bytea IN names) > 0
    ), CASE WHEN coalesce(length(page.checksum), 32) = 32 AND position($3::bytea IN page.body) > 0 AND NOT EXISTS (
        SELECT 1 FROM journal_names
        WHERE journal_names.performance_id = page.performance_id AND journal_names.sequence = page.sequence
    ) THEN page.body END, CASE WHEN page.checksum IS NOT NULL THEN page.entries END
FROM (
    SELECT performance_id, sequence, entries, checksum, body
    FROM journal
    WHERE (performance_id, sequence) > ($1, $2)
    ORDER BY performance_id, sequence
    LIMIT 1000
) AS page
ORDER BY page.performance_id, page.sequence
