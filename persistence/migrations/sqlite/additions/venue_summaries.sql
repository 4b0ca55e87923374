-- What lists tell of a venue, so that they need not read its seats. Older releases wrote none: the first list does it for them.
CREATE TABLE venue_summary (
    venue_id TEXT NOT NULL PRIMARY KEY REFERENCES venue (venue_id),
    body BLOB NOT NULL
) STRICT;
