-- Staff accounts. A row is never deleted, so an id in the journal has one meaning. A removed account has no address.
CREATE TABLE staff (
    staff_id text COLLATE "C" NOT NULL PRIMARY KEY,
    email text UNIQUE,
    display_name text NOT NULL,
    role text NOT NULL,
    created_by text NOT NULL,
    created_at_ms bigint NOT NULL,
    removed_at_ms bigint
);
