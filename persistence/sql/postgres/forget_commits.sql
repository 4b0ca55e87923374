-- A dump that was restored on another server has numbers of transactions that are still to come there. Rows with new numbers would be
-- before them, and missed. A number that is damaged stays, so that it is named.
WITH told AS (
    UPDATE outbox
    SET commit_number = 0
    WHERE commit_number >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint
)
UPDATE journal
SET commit_number = 0
WHERE commit_number > 0 AND commit_number = coalesce(commit_copy, commit_number)
    AND commit_number >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint
