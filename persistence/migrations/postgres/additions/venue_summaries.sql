-- What lists tell of a venue, so that they need not read its seats. Older releases wrote none: the first list does it for them.
CREATE TABLE venue_summary (
    venue_id text COLLATE "C" NOT NULL PRIMARY KEY REFERENCES venue (venue_id),
    body bytea NOT NULL
);
