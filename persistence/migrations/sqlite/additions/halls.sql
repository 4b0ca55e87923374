ALTER TABLE venue_changes ADD COLUMN address TEXT NOT NULL DEFAULT '';

-- The starts that callers are about to give to performances. A row lasts from the check for a clash until the write.
CREATE TABLE hall_claim (
    venue_id TEXT NOT NULL,
    start_ms INTEGER NOT NULL,
    performance_id TEXT NOT NULL,
    token TEXT NOT NULL,
    expires_at_ms INTEGER NOT NULL,
    PRIMARY KEY (venue_id, start_ms)
) STRICT, WITHOUT ROWID;
