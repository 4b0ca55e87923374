-- When each performance is over, so that a list need not read past ones. Bodies are opaque to the store, and older nodes change them. So
-- triggers reset the time to the largest number, and the next node that lists the performance notes the real one.
CREATE TABLE performance_end (
    performance_id text COLLATE "C" NOT NULL PRIMARY KEY,
    ends_at_ms bigint NOT NULL DEFAULT 9223372036854775807,
    revision bigint NOT NULL DEFAULT 0
);

CREATE INDEX performance_end_by_time ON performance_end (ends_at_ms);

CREATE FUNCTION reset_performance_end() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO performance_end (performance_id) VALUES (NEW.performance_id)
    ON CONFLICT (performance_id) DO UPDATE SET ends_at_ms = DEFAULT, revision = performance_end.revision + 1;
    RETURN NULL;
END $$;

CREATE TRIGGER performance_added AFTER INSERT ON performance FOR EACH ROW EXECUTE FUNCTION reset_performance_end();

INSERT INTO performance_end (performance_id) SELECT performance_id FROM performance;

CREATE TRIGGER performance_changed AFTER INSERT OR UPDATE ON performance_changes FOR EACH ROW EXECUTE FUNCTION reset_performance_end();
