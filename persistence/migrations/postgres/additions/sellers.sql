-- The profile of each organiser. The house has an empty name.
CREATE TABLE seller (
    organiser text COLLATE "C" NOT NULL PRIMARY KEY,
    revision bigint NOT NULL,
    body bytea NOT NULL
);

-- Logos and posters, by a hash of the uploaded file. A row never changes.
CREATE TABLE picture (
    picture_id text COLLATE "C" NOT NULL PRIMARY KEY,
    media_type text NOT NULL,
    content bytea NOT NULL,
    thumbnail bytea NOT NULL
);
