-- API keys, each with the SHA-256 of its secret. A row is never deleted, so an id in the journal has one meaning.
CREATE TABLE api_key (
    api_key_id text COLLATE "C" NOT NULL PRIMARY KEY,
    hash bytea NOT NULL,
    roles text NOT NULL,
    created_by text NOT NULL,
    created_at_ms bigint NOT NULL,
    expires_at_ms bigint,
    revoked_at_ms bigint
);
