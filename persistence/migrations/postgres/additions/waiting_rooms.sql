-- A deleted room keeps its row, without `room_id`, until its batches are removed.
CREATE TABLE waiting_room (
    log_id        bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    room_id       text   COLLATE "C" UNIQUE,
    organiser     text   NOT NULL,
    settings      bytea  NOT NULL,
    version       bigint NOT NULL DEFAULT 1,
    -- A JSON array of performance ids.
    performances  text   NOT NULL DEFAULT '[]',
    created_at_ms bigint NOT NULL
);

-- The log of a room's queue. Erasure blanks an id in `buyers`; `body` has no buyer ids.
CREATE TABLE waiting_room_batch (
    log_id   bigint NOT NULL,
    sequence bigint NOT NULL,
    epoch    bigint NOT NULL,
    buyers   bytea  NOT NULL,
    body     bytea  NOT NULL,
    PRIMARY KEY (log_id, sequence)
);

-- Buyer ids are mostly random, so an attempt to compress them would only delay each append.
ALTER TABLE waiting_room_batch ALTER COLUMN buyers SET STORAGE EXTERNAL;
