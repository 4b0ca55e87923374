-- The private keys that sign tickets. A key signs the issue times from its start until the start of the next key.
CREATE TABLE ticket_key (
    number         bigint NOT NULL PRIMARY KEY,
    seed           bytea  NOT NULL,
    start_ms       bigint NOT NULL,
    start_after_ms bigint NOT NULL,
    request_id     bytea  NOT NULL UNIQUE
);
