-- The profile of each organiser. The house has an empty name.
CREATE TABLE seller (
    organiser TEXT NOT NULL PRIMARY KEY,
    revision INTEGER NOT NULL,
    body BLOB NOT NULL
) STRICT;

-- Logos and posters, by a hash of the uploaded file. A row never changes.
CREATE TABLE picture (
    picture_id TEXT NOT NULL PRIMARY KEY,
    media_type TEXT NOT NULL,
    content BLOB NOT NULL,
    thumbnail BLOB NOT NULL
) STRICT;
