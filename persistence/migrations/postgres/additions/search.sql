-- The index of orders and contacts; see docs/internals/search.md. Triggers queue the keys of changed rows, and nodes do the rest.

-- How far the rows from before the index have been entered. Stage 0 lasts until format 11 begins.
CREATE TABLE search_progress (
    only_row bigint NOT NULL PRIMARY KEY CHECK (only_row = 1),
    stage bigint NOT NULL,
    buyer_id text COLLATE "C" NOT NULL,
    scope text COLLATE "C" NOT NULL,
    number bigint NOT NULL
);

INSERT INTO search_progress VALUES (1, 0, '', '', 0);

-- An order has no buyer here, and a buyer's contact has its organiser as the scope and the number -1.
CREATE TABLE search_queue (
    -- Random, because logical replication does not copy sequences.
    id uuid NOT NULL PRIMARY KEY DEFAULT gen_random_uuid(),
    buyer_id text COLLATE "C" NOT NULL,
    scope text COLLATE "C" NOT NULL,
    number bigint NOT NULL
) WITH (vacuum_truncate = false);

CREATE TABLE order_search (place text COLLATE "C" NOT NULL PRIMARY KEY, words text COLLATE "C" NOT NULL);
CREATE TABLE contact_search (LIKE order_search INCLUDING ALL);

-- indexes.rs builds the indexes over this function when the tables are filled. Its cost keeps the planner from calling it for each row.
CREATE FUNCTION search_grams(text) RETURNS tsvector LANGUAGE sql IMMUTABLE COST 10000 AS $$
    SELECT array_to_tsvector(ARRAY(
        SELECT substr(word, generate_series(1, length(word)), 4) FROM unnest(string_to_array($1, ' ')) AS word
    ))
$$;

CREATE FUNCTION queue_contact() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO search_queue (buyer_id, scope, number)
    SELECT coalesce(NEW.buyer_id, OLD.buyer_id), coalesce(NEW.organiser, OLD.organiser), -1 FROM search_progress WHERE stage > 0;
    RETURN NULL;
END $$;

CREATE FUNCTION queue_order_contact() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    changed order_contact := coalesce(NEW, OLD);
BEGIN
    INSERT INTO search_queue (buyer_id, scope, number)
    SELECT changed.buyer_id, changed.performance_id, changed.hold_id
    UNION ALL SELECT '', changed.performance_id, changed.received_order_id WHERE changed.received_order_id IS NOT NULL;
    RETURN NULL;
END $$;

-- A running vacuum gives way after a second.
SET LOCAL lock_timeout = '10s';
LOCK TABLE order_contact, contact IN SHARE UPDATE EXCLUSIVE MODE;
SET LOCAL lock_timeout = '1s';

CREATE TRIGGER order_contact_changed AFTER INSERT OR DELETE OR UPDATE OF name, email, phone ON order_contact
FOR EACH ROW EXECUTE FUNCTION queue_order_contact();

CREATE TRIGGER contact_changed AFTER INSERT OR DELETE OR UPDATE ON contact FOR EACH ROW EXECUTE FUNCTION queue_contact();
