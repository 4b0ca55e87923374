-- The number of a row's commit is in no checksum. So it stands twice, except in rows of older releases: a damaged one is noticed.
ALTER TABLE journal ADD COLUMN commit_copy INTEGER;

-- As in outbox.sql. Later numbers do not follow one that is damaged.
DROP VIEW last_commit;
CREATE VIEW last_commit AS
SELECT max(
    coalesce((
        SELECT commit_number FROM journal WHERE commit_number > 0 AND commit_number = coalesce(commit_copy, commit_number)
        ORDER BY commit_number DESC LIMIT 1
    ), 0),
    coalesce((SELECT commit_number FROM outbox ORDER BY commit_number DESC LIMIT 1), 0)
) AS number;
