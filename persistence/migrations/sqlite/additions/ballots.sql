-- `is_open` is 1 while applications may be written. `due_at_ms` is the time of the next step, and NULL after the last.
CREATE TABLE ballot (
    ballot_id TEXT NOT NULL PRIMARY KEY,
    version INTEGER NOT NULL,
    is_open INTEGER NOT NULL,
    due_at_ms INTEGER,
    body BLOB NOT NULL
) STRICT;

CREATE INDEX ballot_by_due_time ON ballot (due_at_ms);

-- A withdrawn application has 0 seats, and that of an erased buyer no `buyer_id`. `choices` is a JSON array of option numbers.
CREATE TABLE ballot_application (
    ballot_id TEXT NOT NULL,
    receipt INTEGER NOT NULL,
    buyer_id TEXT,
    seats INTEGER NOT NULL,
    choices TEXT NOT NULL,
    PRIMARY KEY (ballot_id, receipt),
    UNIQUE (buyer_id, ballot_id)
) STRICT, WITHOUT ROWID;

-- `place` counts the winners of a round in the order of the draw, from 1.
CREATE TABLE ballot_win (
    ballot_id TEXT NOT NULL,
    round INTEGER NOT NULL,
    place INTEGER NOT NULL,
    receipt INTEGER NOT NULL,
    option_number INTEGER NOT NULL,
    performance_id TEXT NOT NULL,
    PRIMARY KEY (ballot_id, round, place)
) STRICT, WITHOUT ROWID;

CREATE INDEX ballot_win_by_receipt ON ballot_win (ballot_id, receipt);

CREATE INDEX ballot_win_by_performance ON ballot_win (performance_id, ballot_id, round, place);
