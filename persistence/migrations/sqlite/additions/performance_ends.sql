-- When each performance is over, so that a list need not read past ones. Bodies are opaque to the store, and older nodes change them. So
-- triggers reset the time to the largest number, and the next node that lists the performance notes the real one.
CREATE TABLE performance_end (
    performance_id TEXT NOT NULL PRIMARY KEY,
    ends_at_ms INTEGER NOT NULL DEFAULT 9223372036854775807,
    revision INTEGER NOT NULL DEFAULT 0
) STRICT;

CREATE INDEX performance_end_by_time ON performance_end (ends_at_ms);

INSERT INTO performance_end (performance_id) SELECT performance_id FROM performance;

CREATE TRIGGER performance_added AFTER INSERT ON performance BEGIN
    INSERT INTO performance_end (performance_id) VALUES (NEW.performance_id);
END;

CREATE TRIGGER performance_changed AFTER INSERT ON performance_changes BEGIN
    UPDATE performance_end SET ends_at_ms = 9223372036854775807, revision = revision + 1 WHERE performance_id = NEW.performance_id;
END;

CREATE TRIGGER performance_changed_again AFTER UPDATE ON performance_changes BEGIN
    UPDATE performance_end SET ends_at_ms = 9223372036854775807, revision = revision + 1 WHERE performance_id = NEW.performance_id;
END;
