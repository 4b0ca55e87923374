-- Organisers for whom some node has had the key of a merchant account of their own.
CREATE TABLE organiser_account (
    organiser TEXT NOT NULL PRIMARY KEY
) STRICT;
