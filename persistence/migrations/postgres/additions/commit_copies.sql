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
