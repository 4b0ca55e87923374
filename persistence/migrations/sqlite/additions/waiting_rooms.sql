-- A deleted room keeps its row, without `room_id`, until its batches are removed. AUTOINCREMENT never reuses a `log_id`.
CREATE TABLE waiting_room (
    log_id        INTEGER PRIMARY KEY AUTOINCREMENT,
    room_id       TEXT    UNIQUE,
    organiser     TEXT    NOT NULL,
    settings      BLOB    NOT NULL,
    version       INTEGER NOT NULL DEFAULT 1,
    -- A JSON array of performance ids.
    performances  TEXT    NOT NULL DEFAULT '[]',
    created_at_ms INTEGER NOT NULL
) STRICT;

-- The log of a room's queue. Erasure blanks an id in `buyers`; `body` has no buyer ids.
CREATE TABLE waiting_room_batch (
    log_id   INTEGER NOT NULL,
    sequence INTEGER NOT NULL,
    epoch    INTEGER NOT NULL,
    buyers   BLOB    NOT NULL,
    body     BLOB    NOT NULL,
    PRIMARY KEY (log_id, sequence)
) STRICT;
