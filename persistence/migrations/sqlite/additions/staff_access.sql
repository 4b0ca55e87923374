-- An account that an expiring key or account has created ends with it.
ALTER TABLE staff ADD COLUMN expires_at_ms INTEGER;

-- The tokens that were signed out. A token is known by its account and its expiry, after which its row is deleted.
CREATE TABLE ended_staff_token (
    staff_id TEXT NOT NULL,
    expires_at_ms INTEGER NOT NULL,
    PRIMARY KEY (staff_id, expires_at_ms)
) STRICT;

-- Who paired a scanner. The scanner itself is in the state of its performance. A row lasts until its scanner ends.
CREATE TABLE scanner_pairing (
    performance_id TEXT NOT NULL,
    scanner INTEGER NOT NULL,
    created_by TEXT NOT NULL,
    expires_at_ms INTEGER NOT NULL,
    PRIMARY KEY (performance_id, scanner)
) STRICT;

CREATE INDEX scanner_pairing_by_creator ON scanner_pairing (created_by);
