-- The values that a sale file last stated for a resource, by the resource's name.
CREATE TABLE applied_file (
    name text COLLATE "C" NOT NULL PRIMARY KEY,
    body bytea NOT NULL
);

-- The newest job of `ApplyShow` of each organiser. The house has an empty name. The row stays when the job is purged.
CREATE TABLE last_show_job (
    organiser text COLLATE "C" NOT NULL PRIMARY KEY,
    job_id text COLLATE "C" NOT NULL
);

-- The steps of an open job. They contain access codes, so a trigger deletes them when the job ends.
CREATE TABLE show_plan (
    job_id text COLLATE "C" NOT NULL,
    part bigint NOT NULL,
    body bytea NOT NULL,
    PRIMARY KEY (job_id, part)
);

CREATE FUNCTION delete_show_plan() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM show_plan WHERE job_id = NEW.job_id;
    RETURN NULL;
END $$;

CREATE TRIGGER job_ended AFTER UPDATE OF state ON job FOR EACH ROW
    WHEN (NEW.state NOT IN ('PENDING', 'RUNNING')) EXECUTE FUNCTION delete_show_plan();
