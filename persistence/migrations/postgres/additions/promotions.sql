-- Counts the promotions of standbys, by the server's timeline. `count_promotions.sql` maintains the row.
CREATE TABLE promotion (
    is_only_row boolean NOT NULL DEFAULT true PRIMARY KEY CHECK (is_only_row),
    count       bigint  NOT NULL DEFAULT 0,
    -- Null until the first connection has seen it.
    timeline    bigint
);
INSERT INTO promotion DEFAULT VALUES;
