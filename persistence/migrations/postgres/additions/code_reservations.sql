-- Limits of access codes that count holds and orders.

-- A running vacuum gives way after a second.
SET LOCAL lock_timeout = '10s';
LOCK TABLE access_code_batch, access_code IN SHARE UPDATE EXCLUSIVE MODE;
SET LOCAL lock_timeout = '1s';

-- 0 for no limit.
ALTER TABLE access_code_batch ADD COLUMN tickets_max bigint NOT NULL DEFAULT 0;
ALTER TABLE access_code_batch ADD COLUMN frees_when_unused boolean NOT NULL DEFAULT false;
-- Tells the caches of nodes that the bindings which they know have ended.
ALTER TABLE access_code ADD COLUMN times_freed bigint NOT NULL DEFAULT 0;

-- The tickets of one hold or order that count towards a code. A row is pending until the journal entry of its hold or order confirms
-- it, and a pending row counts only until `pending_until_ms`.
CREATE TABLE access_code_reservation (
    reservation_id   bigint NOT NULL PRIMARY KEY,
    code_key         text COLLATE "C" NOT NULL,
    buyer_id         text COLLATE "C" NOT NULL,
    -- The performance and the request id. Only one attempt of a request can succeed.
    request          text COLLATE "C" NOT NULL,
    tickets          bigint NOT NULL,
    pending_until_ms bigint,
    -- An administrator has freed the code since, so the row binds no buyer.
    is_freed         boolean NOT NULL DEFAULT false
);

CREATE INDEX access_code_reservation_by_code ON access_code_reservation (code_key, buyer_id);
CREATE INDEX access_code_reservation_by_buyer ON access_code_reservation (buyer_id);
CREATE INDEX access_code_reservation_pending ON access_code_reservation (pending_until_ms) WHERE pending_until_ms IS NOT NULL;
