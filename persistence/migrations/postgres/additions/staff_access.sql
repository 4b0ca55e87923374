-- An account that an expiring key or account has created ends with it.
ALTER TABLE staff ADD COLUMN expires_at_ms bigint;

-- The tokens that were signed out. A token is known by its account and its expiry, after which its row is deleted.
CREATE TABLE ended_staff_token (
    staff_id text COLLATE "C" NOT NULL,
    expires_at_ms bigint NOT NULL,
    PRIMARY KEY (staff_id, expires_at_ms)
);

-- Who paired a scanner. The scanner itself is in the state of its performance. A row lasts until its scanner ends.
CREATE TABLE scanner_pairing (
    performance_id text COLLATE "C" NOT NULL,
    scanner bigint NOT NULL,
    created_by text COLLATE "C" NOT NULL,
    expires_at_ms bigint NOT NULL,
    PRIMARY KEY (performance_id, scanner)
);

CREATE INDEX scanner_pairing_by_creator ON scanner_pairing (created_by);
