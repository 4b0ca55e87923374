-- A gift has its recipient in `name` and `email`, and its payer in the columns `payer_*`. The two keys follow from
-- `payer_email`, and are null without it.
ALTER TABLE order_contact ADD COLUMN is_gift bigint NOT NULL DEFAULT 0;
ALTER TABLE order_contact ADD COLUMN payer_name text NOT NULL DEFAULT '';
ALTER TABLE order_contact ADD COLUMN payer_email text NOT NULL DEFAULT '';
ALTER TABLE order_contact ADD COLUMN payer_phone text NOT NULL DEFAULT '';
ALTER TABLE order_contact ADD COLUMN payer_email_key text COLLATE "C";
ALTER TABLE order_contact ADD COLUMN payer_mailbox_key text COLLATE "C";

-- The address that the payer has typed, once its owner has moved to another one.
ALTER TABLE order_contact ADD COLUMN typed_email text NOT NULL DEFAULT '';

CREATE INDEX order_contact_by_payer_email ON order_contact (payer_email_key) WHERE payer_email_key IS NOT NULL;
CREATE INDEX order_contact_by_payer_mailbox ON order_contact (payer_mailbox_key) WHERE payer_mailbox_key IS NOT NULL;

-- The guest ids that sign-ins have brought along.
CREATE TABLE account_guest (
    guest_id text COLLATE "C" NOT NULL PRIMARY KEY,
    buyer_id text COLLATE "C" NOT NULL,
    created_at_ms bigint NOT NULL
);

CREATE INDEX account_guest_by_buyer ON account_guest (buyer_id, created_at_ms);

-- A row outdates the session tokens with a lower number. `subject` is a hash of a buyer id or a mailbox, or 0 for all.
CREATE TABLE account_change (
    number bigint NOT NULL PRIMARY KEY,
    subject bigint NOT NULL
);

CREATE TABLE last_account_change (
    only_row bigint NOT NULL PRIMARY KEY CHECK (only_row = 1),
    number bigint NOT NULL
);

INSERT INTO last_account_change (only_row, number) VALUES (1, 0);
