-- The contact of a hold and its order. A recipient's row has the order's hold and `received_order_id`, and a waiter's row the hold 0.
-- At `review_at_ms`, a row without a paid order is deleted. `email_key` and `search_text` follow from the other columns.
CREATE TABLE order_contact (
    buyer_id TEXT NOT NULL,
    performance_id TEXT NOT NULL,
    hold_id INTEGER NOT NULL,
    received_order_id INTEGER,
    name TEXT NOT NULL,
    email TEXT NOT NULL,
    phone TEXT NOT NULL,
    language TEXT NOT NULL,
    email_key TEXT NOT NULL,
    search_text TEXT NOT NULL,
    payer_id TEXT,
    is_account INTEGER NOT NULL,
    terms_version TEXT NOT NULL,
    secret TEXT NOT NULL,
    corrections TEXT NOT NULL,
    updated_at_ms INTEGER NOT NULL,
    review_at_ms INTEGER,
    PRIMARY KEY (buyer_id, performance_id, hold_id)
) STRICT;

CREATE INDEX order_contact_by_email ON order_contact (email_key);
CREATE INDEX order_contact_by_hold ON order_contact (performance_id, hold_id);
CREATE INDEX order_contact_by_payer ON order_contact (payer_id);
CREATE INDEX order_contact_by_review ON order_contact (review_at_ms) WHERE review_at_ms IS NOT NULL;

-- A session is valid while it names the highest generation of its account's rows. `former_id` is the buyer that the address signed in as
-- before a member import.
ALTER TABLE sign_in_address ADD COLUMN generation INTEGER NOT NULL DEFAULT 0;
ALTER TABLE sign_in_address ADD COLUMN former_id TEXT;

CREATE INDEX sign_in_address_by_former_id ON sign_in_address (former_id) WHERE former_id IS NOT NULL;

-- The wrong codes since the last right one.
ALTER TABLE sign_in ADD COLUMN wrong_codes INTEGER NOT NULL DEFAULT 0;
