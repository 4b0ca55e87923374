-- A transaction has its number from its first write on. An import may reach a member only after a later one has changed that member and ended,
-- and would be read before it. So a row has the highest number of all transactions that have ended, if that is above its own. No reader misses
-- it: none gets that far while the row's own transaction is open.
--
-- A release that adds the cause afterwards looks for its rows by its own number. Those that it does not find stay without a cause.
CREATE FUNCTION number_told_commit() RETURNS bigint LANGUAGE sql AS $$
    SELECT greatest(pg_current_xact_id()::text::bigint, pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1)
$$;

ALTER TABLE outbox ALTER COLUMN commit_number SET DEFAULT number_told_commit();

CREATE OR REPLACE FUNCTION tell_of_members() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    numbers regclass := pg_get_serial_sequence('outbox', 'number');
    this    bigint   := number_told_commit();
    cause   text     := coalesce(current_setting('earlybird.cause', true), '');
BEGIN
    INSERT INTO outbox (number, commit_number, at_ms, kind, member_id, caused_by, commit_copy, member_copy, cause_copy, rest_copy)
    OVERRIDING SYSTEM VALUE
    SELECT number, this, updated_at_ms, 'MEMBER_CHANGED', member_id, cause, this, member_id, cause,
        concat(number, ' ', updated_at_ms, ' MEMBER_CHANGED -1 -1')
    FROM (SELECT nextval(numbers) AS number, updated_at_ms, member_id FROM changed) AS numbered;
    RETURN NULL;
END $$;
