-- Imports and birthdays tell of thousands in one statement. Their rows of the outbox are written once and complete: to add the cause afterwards,
-- and the copies by a trigger for each row, took longer than the import itself.

-- The transaction says beforehand who causes it. Older releases still add that afterwards.
ALTER TABLE outbox ALTER COLUMN caused_by SET DEFAULT coalesce(current_setting('earlybird.cause', true), '');

CREATE OR REPLACE FUNCTION tell_of_members() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    numbers regclass := pg_get_serial_sequence('outbox', 'number');
    this    bigint   := pg_current_xact_id()::text::bigint;
    cause   text     := coalesce(current_setting('earlybird.cause', true), '');
BEGIN
    INSERT INTO outbox (number, commit_number, at_ms, kind, member_id, caused_by, commit_copy, member_copy, cause_copy, rest_copy)
    OVERRIDING SYSTEM VALUE
    SELECT number, this, updated_at_ms, 'MEMBER_CHANGED', member_id, cause, this, member_id, cause,
        concat(number, ' ', updated_at_ms, ' MEMBER_CHANGED -1 -1')
    FROM (SELECT nextval(numbers) AS number, updated_at_ms, member_id FROM changed) AS numbered;
    RETURN NULL;
END $$;

CREATE OR REPLACE FUNCTION tell_of_issued_coupons() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    numbers regclass := pg_get_serial_sequence('outbox', 'number');
    this    bigint   := pg_current_xact_id()::text::bigint;
BEGIN
    INSERT INTO outbox (
        number, commit_number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by, commit_copy, member_copy, cause_copy, rest_copy
    )
    OVERRIDING SYSTEM VALUE
    SELECT number, this, issued_at_ms, 'COUPON_ISSUED', member_id, coupon_id, expires_at_ms, issued_by, this, member_id, issued_by,
        concat(number, ' ', issued_at_ms, ' COUPON_ISSUED ', coupon_id, ' ', expires_at_ms)
    FROM (SELECT nextval(numbers) AS number, issued_at_ms, member_id, coupon_id, expires_at_ms, issued_by FROM issued) AS numbered;
    RETURN NULL;
END $$;

DROP TRIGGER told_added ON outbox;
CREATE TRIGGER told_added BEFORE INSERT ON outbox FOR EACH ROW WHEN (new.rest_copy IS NULL) EXECUTE FUNCTION copy_told();
