-- What a retry needs to get the first answer (I8). The columns are NULL in rows of older releases.

-- The answer to a change, opaque to the store.
ALTER TABLE change_request ADD COLUMN answer BLOB;
ALTER TABLE show_request ADD COLUMN answer BLOB;
-- The date that a coupon was issued with. A revocation or a cancelled performance changes `expires_at_ms`.
ALTER TABLE coupon ADD COLUMN first_expires_at_ms INTEGER;
-- A JSON object with the state of the codes that the call has found used or revoked, by key.
ALTER TABLE access_code_batch ADD COLUMN known_codes TEXT;

-- A claim that was answered with a coupon which its member already had.
CREATE TABLE coupon_claim (
    request_id    BLOB    NOT NULL PRIMARY KEY CHECK (length(request_id) = 16),
    fingerprint   INTEGER NOT NULL,
    coupon_id     INTEGER NOT NULL,
    expires_at_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE INDEX coupon_claim_by_coupon ON coupon_claim (coupon_id);
