-- Names and addresses of buyers. The organiser is empty for the house. `email_key` and `search_text` follow from the other columns.
CREATE TABLE contact (
    buyer_id TEXT NOT NULL,
    organiser TEXT NOT NULL,
    name TEXT NOT NULL,
    email TEXT NOT NULL,
    phone TEXT NOT NULL,
    language TEXT NOT NULL,
    email_key TEXT NOT NULL,
    search_text TEXT NOT NULL,
    updated_at_ms INTEGER NOT NULL,
    PRIMARY KEY (buyer_id, organiser)
) STRICT;

CREATE INDEX contact_by_email ON contact (email_key, buyer_id, organiser);

CREATE TABLE erasure_request (
    buyer_id TEXT NOT NULL PRIMARY KEY,
    created_at_ms INTEGER NOT NULL
) STRICT;

-- The letters that the booking references of a performance start with.
CREATE TABLE booking_prefix (
    performance_id TEXT NOT NULL PRIMARY KEY,
    prefix TEXT NOT NULL UNIQUE
) STRICT;

-- The buyer that each verified address signs in as.
CREATE TABLE sign_in_address (
    email_key TEXT NOT NULL PRIMARY KEY,
    buyer_id TEXT NOT NULL
) STRICT;

CREATE INDEX sign_in_address_by_buyer ON sign_in_address (buyer_id);

-- The latest request for a sign-in code, by address, purpose and organiser. The code itself is derived from `mail_id`.
CREATE TABLE sign_in (
    sign_in_id TEXT NOT NULL PRIMARY KEY,
    revision INTEGER NOT NULL,
    email TEXT NOT NULL,
    email_key TEXT NOT NULL,
    language TEXT NOT NULL,
    mail_id TEXT NOT NULL,
    issued_at_ms INTEGER NOT NULL,
    attempts_left INTEGER NOT NULL,
    counted_since_ms INTEGER NOT NULL,
    codes_counted INTEGER NOT NULL
) STRICT;

CREATE INDEX sign_in_by_time ON sign_in (issued_at_ms);
