-- Staff accounts. A row is never deleted, so an id in the journal has one meaning. A removed account has no address.
CREATE TABLE staff (
    staff_id TEXT NOT NULL PRIMARY KEY,
    email TEXT UNIQUE,
    display_name TEXT NOT NULL,
    role TEXT NOT NULL,
    created_by TEXT NOT NULL,
    created_at_ms INTEGER NOT NULL,
    removed_at_ms INTEGER
) STRICT;
