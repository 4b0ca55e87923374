-- One call that created access codes, with the terms that its codes share. `batch_id` is the call's request id.
CREATE TABLE access_code_batch (
    batch_id      text   COLLATE "C" NOT NULL PRIMARY KEY,
    fingerprint   bigint NOT NULL,
    grade         text   NOT NULL,
    -- A JSON array of performance ids; empty for all of the organiser.
    performances  text   NOT NULL,
    created_at_ms bigint NOT NULL
);

-- `code_key` is the organiser's prefix, followed by the comparison key of `code`.
CREATE TABLE access_code (
    code_key      text   COLLATE "C" NOT NULL PRIMARY KEY,
    set_id        text   COLLATE "C" NOT NULL,
    batch_id      text   COLLATE "C" NOT NULL,
    code          text   NOT NULL,
    buyers_max    bigint NOT NULL,
    buyers        bigint NOT NULL DEFAULT 0 CHECK (buyers <= buyers_max),
    revoked_at_ms bigint
);

CREATE INDEX access_code_by_set ON access_code (set_id, code_key);
CREATE INDEX access_code_by_batch ON access_code (batch_id);

-- The buyers who have redeemed a code. Erasure deletes a buyer's rows, and leaves `access_code.buyers` as it is.
CREATE TABLE access_code_buyer (
    buyer_id text COLLATE "C" NOT NULL,
    code_key text COLLATE "C" NOT NULL,
    PRIMARY KEY (buyer_id, code_key)
);
