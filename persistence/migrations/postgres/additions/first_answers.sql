-- What a retry needs to get the first answer (I8). The columns are NULL in rows of older releases.

-- A running vacuum gives way after a second.
SET LOCAL lock_timeout = '10s';
LOCK TABLE change_request, show_request, coupon, access_code_batch IN SHARE UPDATE EXCLUSIVE MODE;
SET LOCAL lock_timeout = '1s';

-- The answer to a change, opaque to the store.
ALTER TABLE change_request ADD COLUMN answer bytea;
ALTER TABLE show_request ADD COLUMN answer bytea;
-- The date that a coupon was issued with. A revocation or a cancelled performance changes `expires_at_ms`.
ALTER TABLE coupon ADD COLUMN first_expires_at_ms bigint;
-- A JSON object with the state of the codes that the call has found used or revoked, by key.
ALTER TABLE access_code_batch ADD COLUMN known_codes text;

-- A claim that was answered with a coupon which its member already had.
CREATE TABLE coupon_claim (
    request_id    bytea  NOT NULL PRIMARY KEY CHECK (length(request_id) = 16),
    fingerprint   bigint NOT NULL,
    coupon_id     bigint NOT NULL,
    expires_at_ms bigint NOT NULL
);

CREATE INDEX coupon_claim_by_coupon ON coupon_claim (coupon_id);
