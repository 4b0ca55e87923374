-- Triggers write the outbox, and SQLite has no hash for them. So all that a row says stands twice, and a damaged one is noticed. Rows from
-- before have no copy.
ALTER TABLE outbox
    ADD COLUMN commit_copy bigint,
    ADD COLUMN member_copy text COLLATE "C",
    ADD COLUMN cause_copy  text,
    ADD COLUMN rest_copy   text;

CREATE FUNCTION copy_told() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    new.commit_copy := new.commit_number;
    new.member_copy := new.member_id;
    new.cause_copy := new.caused_by;
    new.rest_copy := new.number || ' ' || new.at_ms || ' ' || new.kind || ' ' || coalesce(new.coupon_id, -1) || ' ' || coalesce(new.expires_at_ms, -1);
    RETURN new;
END $$;
CREATE TRIGGER told_added BEFORE INSERT ON outbox FOR EACH ROW EXECUTE FUNCTION copy_told();

-- What changes later, by whichever release: the cause is added, a name is erased, or the number of the commit is taken back.
CREATE FUNCTION copy_names_of_told() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    new.member_copy := new.member_id;
    new.cause_copy := CASE WHEN old.cause_copy <> old.caused_by THEN 'damaged' ELSE new.caused_by END;
    RETURN new;
END $$;
CREATE TRIGGER told_named BEFORE UPDATE OF member_id, caused_by ON outbox FOR EACH ROW
    WHEN ((old.caused_by = '' AND new.caused_by <> '') OR (new.member_id <> old.member_id AND new.member_id LIKE 'erased-%'))
    EXECUTE FUNCTION copy_names_of_told();
CREATE TRIGGER commit_forgotten BEFORE UPDATE OF commit_number ON outbox
    FOR EACH ROW WHEN (new.commit_number = 0) EXECUTE FUNCTION forget_commit_copy();

CREATE VIEW checked_outbox AS
SELECT commit_number, number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by, commit_copy,
    coalesce(
        commit_copy <> commit_number OR member_copy <> member_id OR cause_copy <> caused_by
            OR rest_copy <> number || ' ' || at_ms || ' ' || kind || ' ' || coalesce(coupon_id, -1) || ' ' || coalesce(expires_at_ms, -1),
        false
    ) AS is_damaged
FROM outbox;
