-- The database computes `mailbox_key`, so the rows of older releases have it too. The rule is that of `mailbox_key` in the crate `text`.
ALTER TABLE sign_in_address ADD COLUMN mailbox_key text COLLATE "C" GENERATED ALWAYS AS (CASE
    WHEN email_key LIKE '%@gmail.com' OR email_key LIKE '%@googlemail.com' THEN replace(
        substr(email_key, 1, CASE WHEN strpos(email_key, '+') > 1 THEN strpos(email_key, '+') ELSE strpos(email_key, '@') END - 1), '.', ''
    ) || '@gmail.com'
    WHEN strpos(email_key, '+') > 1 THEN substr(email_key, 1, strpos(email_key, '+') - 1) || substr(email_key, strpos(email_key, '@'))
    ELSE email_key
END) STORED;

CREATE INDEX sign_in_address_by_mailbox ON sign_in_address (mailbox_key);

ALTER TABLE order_contact ADD COLUMN mailbox_key text COLLATE "C" GENERATED ALWAYS AS (CASE
    WHEN email_key LIKE '%@gmail.com' OR email_key LIKE '%@googlemail.com' THEN replace(
        substr(email_key, 1, CASE WHEN strpos(email_key, '+') > 1 THEN strpos(email_key, '+') ELSE strpos(email_key, '@') END - 1), '.', ''
    ) || '@gmail.com'
    WHEN strpos(email_key, '+') > 1 THEN substr(email_key, 1, strpos(email_key, '+') - 1) || substr(email_key, strpos(email_key, '@'))
    ELSE email_key
END) STORED;

CREATE INDEX order_contact_by_mailbox ON order_contact (mailbox_key);

-- Staff have found that the address belongs to another person than the rest of its mailbox.
ALTER TABLE sign_in_address ADD COLUMN is_separate bigint NOT NULL DEFAULT 0;

-- The owner of the mailbox has said that this guest's order is another person's.
ALTER TABLE order_contact ADD COLUMN is_disowned bigint NOT NULL DEFAULT 0;

-- The first account of each mailbox. The row outlasts a change of address, so it has only a hash of the key.
CREATE TABLE mailbox (
    mailbox_hash text COLLATE "C" NOT NULL PRIMARY KEY,
    buyer_id text COLLATE "C" NOT NULL
);

CREATE INDEX mailbox_by_buyer ON mailbox (buyer_id);
