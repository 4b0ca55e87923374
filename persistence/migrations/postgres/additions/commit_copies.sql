-- The number of a row's commit is in no checksum, since the database gives it, and takes it back after a restore. So it stands twice: a
-- damaged one is noticed.
ALTER TABLE journal ADD COLUMN commit_copy bigint;
ALTER TABLE journal ALTER COLUMN commit_copy SET DEFAULT pg_current_xact_id()::text::bigint;

-- Older releases take numbers back as well (forget_commits.sql), and know nothing of the copy.
CREATE FUNCTION forget_commit_copy() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    new.commit_copy := NULL;
    RETURN new;
END $$;
CREATE TRIGGER commit_forgotten BEFORE UPDATE OF commit_number ON journal
    FOR EACH ROW WHEN (new.commit_number = 0) EXECUTE FUNCTION forget_commit_copy();

-- Once numbers were taken back, no earlier place in the order of commits means what it did. The era is another one then, and is in the marks of
-- all rows: so every earlier cursor is refused.
CREATE TABLE commit_era (era bigint NOT NULL);
INSERT INTO commit_era VALUES (0);

-- The cursor of a receiver may be ahead of all rows, but not of the transaction that has saved it.
ALTER TABLE receiver ADD COLUMN commit_number bigint NOT NULL DEFAULT 0;
CREATE FUNCTION number_receiver() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    new.commit_number := pg_current_xact_id()::text::bigint;
    RETURN new;
END $$;
CREATE TRIGGER receiver_saved BEFORE INSERT OR UPDATE OF progress ON receiver FOR EACH ROW EXECUTE FUNCTION number_receiver();
