-- The private keys that sign tickets. A key signs the issue times from its start until the start of the next key.
CREATE TABLE ticket_key (
    number         INTEGER NOT NULL PRIMARY KEY,
    seed           BLOB    NOT NULL,
    start_ms       INTEGER NOT NULL,
    start_after_ms INTEGER NOT NULL,
    request_id     BLOB    NOT NULL UNIQUE
) STRICT;
