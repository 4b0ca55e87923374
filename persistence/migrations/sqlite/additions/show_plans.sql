-- The values that a sale file last stated for a resource, by the resource's name.
CREATE TABLE applied_file (
    name TEXT NOT NULL PRIMARY KEY,
    body BLOB NOT NULL
) STRICT;

-- The newest job of `ApplyShow` of each organiser. The house has an empty name. The row stays when the job is purged.
CREATE TABLE last_show_job (
    organiser TEXT NOT NULL PRIMARY KEY,
    job_id TEXT NOT NULL
) STRICT;

-- The steps of an open job. They contain access codes, so a trigger deletes them when the job ends.
CREATE TABLE show_plan (
    job_id TEXT NOT NULL,
    part INTEGER NOT NULL,
    body BLOB NOT NULL,
    PRIMARY KEY (job_id, part)
) STRICT;

CREATE TRIGGER job_ended AFTER UPDATE OF state ON job WHEN NEW.state NOT IN ('PENDING', 'RUNNING') BEGIN
    DELETE FROM show_plan WHERE job_id = NEW.job_id;
END;
