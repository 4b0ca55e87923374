-- API keys, each with the SHA-256 of its secret. A row is never deleted, so an id in the journal has one meaning.
CREATE TABLE api_key (
    api_key_id TEXT NOT NULL PRIMARY KEY,
    hash BLOB NOT NULL,
    roles TEXT NOT NULL,
    created_by TEXT NOT NULL,
    created_at_ms INTEGER NOT NULL,
    expires_at_ms INTEGER,
    revoked_at_ms INTEGER
) STRICT;
