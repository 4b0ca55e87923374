ALTER TABLE venue_changes ADD COLUMN address text NOT NULL DEFAULT '';

-- The starts that callers are about to give to performances. A row lasts from the check for a clash until the write.
CREATE TABLE hall_claim (
    venue_id text NOT NULL,
    start_ms bigint NOT NULL,
    performance_id text NOT NULL,
    token text NOT NULL,
    expires_at_ms bigint NOT NULL,
    PRIMARY KEY (venue_id, start_ms)
);
