-- One call that created access codes, with the terms that its codes share. `batch_id` is the call's request id.
CREATE TABLE access_code_batch (
    batch_id      TEXT    NOT NULL PRIMARY KEY,
    fingerprint   INTEGER NOT NULL,
    grade         TEXT    NOT NULL,
    -- A JSON array of performance ids; empty for all of the organiser.
    performances  TEXT    NOT NULL,
    created_at_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- `code_key` is the organiser's prefix, followed by the comparison key of `code`.
CREATE TABLE access_code (
    code_key      TEXT    NOT NULL PRIMARY KEY,
    set_id        TEXT    NOT NULL,
    batch_id      TEXT    NOT NULL,
    code          TEXT    NOT NULL,
    buyers_max    INTEGER NOT NULL,
    buyers        INTEGER NOT NULL DEFAULT 0 CHECK (buyers <= buyers_max),
    revoked_at_ms INTEGER
) STRICT, WITHOUT ROWID;

CREATE INDEX access_code_by_set ON access_code (set_id, code_key);
CREATE INDEX access_code_by_batch ON access_code (batch_id);

-- The buyers who have redeemed a code. Erasure deletes a buyer's rows, and leaves `access_code.buyers` as it is.
CREATE TABLE access_code_buyer (
    buyer_id TEXT NOT NULL,
    code_key TEXT NOT NULL,
    PRIMARY KEY (buyer_id, code_key)
) STRICT, WITHOUT ROWID;
