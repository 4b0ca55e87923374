-- `is_open` is 1 while applications may be written. `due_at_ms` is the time of the next step, and NULL after the last.
CREATE TABLE ballot (
    ballot_id text COLLATE "C" NOT NULL PRIMARY KEY,
    version bigint NOT NULL,
    is_open bigint NOT NULL,
    due_at_ms bigint,
    body bytea NOT NULL
);

CREATE INDEX ballot_by_due_time ON ballot (due_at_ms);

-- A withdrawn application has 0 seats, and that of an erased buyer no `buyer_id`. `choices` is a JSON array of option numbers.
CREATE TABLE ballot_application (
    ballot_id text COLLATE "C" NOT NULL,
    receipt bigint NOT NULL,
    buyer_id text COLLATE "C",
    seats bigint NOT NULL,
    choices text NOT NULL,
    PRIMARY KEY (ballot_id, receipt),
    UNIQUE (buyer_id, ballot_id)
);

-- `place` counts the winners of a round in the order of the draw, from 1.
CREATE TABLE ballot_win (
    ballot_id text COLLATE "C" NOT NULL,
    round bigint NOT NULL,
    place bigint NOT NULL,
    receipt bigint NOT NULL,
    option_number bigint NOT NULL,
    performance_id text COLLATE "C" NOT NULL,
    PRIMARY KEY (ballot_id, round, place)
);

CREATE INDEX ballot_win_by_receipt ON ballot_win (ballot_id, receipt);

CREATE INDEX ballot_win_by_performance ON ballot_win (performance_id, ballot_id, round, place);
