-- Names and addresses of buyers. The organiser is empty for the house. `email_key` and `search_text` follow from the other columns.
CREATE TABLE contact (
    buyer_id text COLLATE "C" NOT NULL,
    organiser text COLLATE "C" NOT NULL,
    name text NOT NULL,
    email text NOT NULL,
    phone text NOT NULL,
    language text NOT NULL,
    email_key text COLLATE "C" NOT NULL,
    search_text text COLLATE "C" NOT NULL,
    updated_at_ms bigint NOT NULL,
    PRIMARY KEY (buyer_id, organiser)
);

CREATE INDEX contact_by_email ON contact (email_key, buyer_id, organiser);

CREATE TABLE erasure_request (
    buyer_id text COLLATE "C" NOT NULL PRIMARY KEY,
    created_at_ms bigint NOT NULL
);

-- The letters that the booking references of a performance start with.
CREATE TABLE booking_prefix (
    performance_id text COLLATE "C" NOT NULL PRIMARY KEY,
    prefix text COLLATE "C" NOT NULL UNIQUE
);

-- The buyer that each verified address signs in as.
CREATE TABLE sign_in_address (
    email_key text COLLATE "C" NOT NULL PRIMARY KEY,
    buyer_id text COLLATE "C" NOT NULL
);

CREATE INDEX sign_in_address_by_buyer ON sign_in_address (buyer_id);

-- The latest request for a sign-in code, by address, purpose and organiser. The code itself is derived from `mail_id`.
CREATE TABLE sign_in (
    sign_in_id text COLLATE "C" NOT NULL PRIMARY KEY,
    revision bigint NOT NULL,
    email text COLLATE "C" NOT NULL,
    email_key text COLLATE "C" NOT NULL,
    language text NOT NULL,
    mail_id text NOT NULL,
    issued_at_ms bigint NOT NULL,
    attempts_left bigint NOT NULL,
    counted_since_ms bigint NOT NULL,
    codes_counted bigint NOT NULL
);

CREATE INDEX sign_in_by_time ON sign_in (issued_at_ms);
