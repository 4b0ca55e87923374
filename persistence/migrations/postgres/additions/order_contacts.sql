-- The contact of a hold and its order. A recipient's row has the order's hold and `received_order_id`, and a waiter's row the hold 0.
-- At `review_at_ms`, a row without a paid order is deleted. `email_key` and `search_text` follow from the other columns.
CREATE TABLE order_contact (
    buyer_id text COLLATE "C" NOT NULL,
    performance_id text COLLATE "C" NOT NULL,
    hold_id bigint NOT NULL,
    received_order_id bigint,
    name text NOT NULL,
    email text NOT NULL,
    phone text NOT NULL,
    language text NOT NULL,
    email_key text COLLATE "C" NOT NULL,
    search_text text COLLATE "C" NOT NULL,
    payer_id text COLLATE "C",
    is_account bigint NOT NULL,
    terms_version text NOT NULL,
    secret text NOT NULL,
    corrections text NOT NULL,
    updated_at_ms bigint NOT NULL,
    review_at_ms bigint,
    PRIMARY KEY (buyer_id, performance_id, hold_id)
);

CREATE INDEX order_contact_by_email ON order_contact (email_key);
CREATE INDEX order_contact_by_hold ON order_contact (performance_id, hold_id);
CREATE INDEX order_contact_by_payer ON order_contact (payer_id);
CREATE INDEX order_contact_by_review ON order_contact (review_at_ms) WHERE review_at_ms IS NOT NULL;

-- A session is valid while it names the highest generation of its account's rows. `former_id` is the buyer that the address signed in as
-- before a member import.
ALTER TABLE sign_in_address ADD COLUMN generation bigint NOT NULL DEFAULT 0;
ALTER TABLE sign_in_address ADD COLUMN former_id text COLLATE "C";

CREATE INDEX sign_in_address_by_former_id ON sign_in_address (former_id) WHERE former_id IS NOT NULL;

-- The wrong codes since the last right one.
ALTER TABLE sign_in ADD COLUMN wrong_codes bigint NOT NULL DEFAULT 0;
