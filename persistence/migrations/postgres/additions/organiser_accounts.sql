-- Organisers for whom some node has had the key of a merchant account of their own.
CREATE TABLE organiser_account (
    organiser text COLLATE "C" NOT NULL PRIMARY KEY
);
