-- A dump that was restored on another server has numbers of transactions that are still to come there. Rows with new numbers would be
-- before them, and missed. So they are taken back, and another era begins. A number that is damaged stays, so that it is named.
WITH told AS (
    UPDATE outbox
    SET commit_number = 0
    WHERE commit_number = coalesce(commit_copy, commit_number)
        AND commit_number >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint
    RETURNING 1
),
sold AS (
    UPDATE journal
    SET commit_number = 0
    WHERE commit_number > 0 AND commit_number = coalesce(commit_copy, commit_number)
        AND commit_number >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint
    RETURNING 1
),
sent AS (
    UPDATE receiver
    SET commit_number = 0
    WHERE commit_number >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint
    RETURNING 1
)
UPDATE commit_era
SET era = (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
WHERE EXISTS (SELECT FROM told) OR EXISTS (SELECT FROM sold) OR EXISTS (SELECT FROM sent)
