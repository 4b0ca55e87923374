-- Limits of access codes that count holds and orders.

-- 0 for no limit.
ALTER TABLE access_code_batch ADD COLUMN tickets_max INTEGER NOT NULL DEFAULT 0;
ALTER TABLE access_code_batch ADD COLUMN frees_when_unused INTEGER NOT NULL DEFAULT false;
-- Tells the caches of nodes that the bindings which they know have ended.
ALTER TABLE access_code ADD COLUMN times_freed INTEGER NOT NULL DEFAULT 0;

-- The tickets of one hold or order that count towards a code. A row is pending until the journal entry of its hold or order confirms
-- it, and a pending row counts only until `pending_until_ms`.
CREATE TABLE access_code_reservation (
    reservation_id   INTEGER NOT NULL PRIMARY KEY,
    code_key         TEXT NOT NULL,
    buyer_id         TEXT NOT NULL,
    -- The performance and the request id. Only one attempt of a request can succeed.
    request          TEXT NOT NULL,
    tickets          INTEGER NOT NULL,
    pending_until_ms INTEGER,
    -- An administrator has freed the code since, so the row binds no buyer.
    is_freed         INTEGER NOT NULL DEFAULT false
) STRICT;

CREATE INDEX access_code_reservation_by_code ON access_code_reservation (code_key, buyer_id);
CREATE INDEX access_code_reservation_by_buyer ON access_code_reservation (buyer_id);
CREATE INDEX access_code_reservation_pending ON access_code_reservation (pending_until_ms) WHERE pending_until_ms IS NOT NULL;

-- For count_coupon_orders.sql.
CREATE INDEX coupon_in_order ON coupon (campaign_id) WHERE state IN ('RESERVED', 'REDEEMED');
