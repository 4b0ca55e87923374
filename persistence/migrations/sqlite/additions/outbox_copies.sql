-- Triggers write the outbox, and SQLite has no hash for them. So all that a row says stands twice, and a damaged one is noticed. Rows from
-- before have no copy.
ALTER TABLE outbox ADD COLUMN commit_copy INTEGER;
ALTER TABLE outbox ADD COLUMN member_copy TEXT;
ALTER TABLE outbox ADD COLUMN cause_copy TEXT;
ALTER TABLE outbox ADD COLUMN rest_copy TEXT;

CREATE TRIGGER told_added AFTER INSERT ON outbox
BEGIN
    UPDATE outbox
    SET commit_copy = commit_number, member_copy = member_id, cause_copy = caused_by,
        rest_copy = number || ' ' || at_ms || ' ' || kind || ' ' || coalesce(coupon_id, -1) || ' ' || coalesce(expires_at_ms, -1)
    WHERE number = new.number;
END;

-- What changes later, by whichever release: the cause is added, a name is erased.
CREATE TRIGGER told_named AFTER UPDATE OF member_id, caused_by ON outbox
WHEN (old.caused_by = '' AND new.caused_by <> '') OR (new.member_id <> old.member_id AND new.member_id LIKE 'erased-%')
BEGIN
    UPDATE outbox
    SET member_copy = member_id, cause_copy = CASE WHEN old.cause_copy <> old.caused_by THEN 'damaged' ELSE caused_by END
    WHERE number = new.number;
END;

CREATE VIEW checked_outbox AS
SELECT commit_number, number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by, commit_copy,
    coalesce(
        commit_copy <> commit_number OR member_copy <> member_id OR cause_copy <> caused_by
            OR rest_copy <> number || ' ' || at_ms || ' ' || kind || ' ' || coalesce(coupon_id, -1) || ' ' || coalesce(expires_at_ms, -1),
        false
    ) AS is_damaged
FROM outbox;

-- As in commit_copies.sql, for both tables.
DROP VIEW last_commit;
CREATE VIEW last_commit AS
SELECT max(
    coalesce((
        SELECT commit_number FROM journal WHERE commit_number > 0 AND commit_number = coalesce(commit_copy, commit_number)
        ORDER BY commit_number DESC LIMIT 1
    ), 0),
    coalesce((
        SELECT commit_number FROM outbox WHERE commit_number = coalesce(commit_copy, commit_number)
        ORDER BY commit_number DESC LIMIT 1
    ), 0)
) AS number;
