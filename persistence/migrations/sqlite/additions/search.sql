-- The index of orders and contacts; see docs/internals/search.md. Triggers queue the keys of changed rows, and nodes do the rest.

-- How far the rows from before the index have been entered. Stage 0 lasts until format 11 begins.
CREATE TABLE search_progress (
    only_row INTEGER NOT NULL PRIMARY KEY CHECK (only_row = 1),
    stage INTEGER NOT NULL,
    buyer_id TEXT NOT NULL,
    scope TEXT NOT NULL,
    number INTEGER NOT NULL
) STRICT;

INSERT INTO search_progress VALUES (1, 0, '', '', 0);

-- An order has no buyer here, and a buyer's contact has its organiser as the scope and the number -1.
CREATE TABLE search_queue (
    id INTEGER PRIMARY KEY,
    buyer_id TEXT NOT NULL,
    scope TEXT NOT NULL,
    number INTEGER NOT NULL
) STRICT;

CREATE TABLE order_search (id INTEGER PRIMARY KEY, place TEXT NOT NULL UNIQUE, words TEXT NOT NULL) STRICT;
CREATE VIRTUAL TABLE order_search_grams USING fts5 (grams, content = '', detail = none, columnsize = 0, tokenize = ascii);
INSERT INTO order_search_grams (order_search_grams, rank) VALUES ('secure-delete', 1);

CREATE TABLE contact_search (id INTEGER PRIMARY KEY, place TEXT NOT NULL UNIQUE, words TEXT NOT NULL) STRICT;
CREATE VIRTUAL TABLE contact_search_grams USING fts5 (grams, content = '', detail = none, columnsize = 0, tokenize = ascii);
INSERT INTO contact_search_grams (contact_search_grams, rank) VALUES ('secure-delete', 1);

CREATE TRIGGER contact_added AFTER INSERT ON contact BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) SELECT NEW.buyer_id, NEW.organiser, -1 FROM search_progress WHERE stage > 0;
END;

CREATE TRIGGER order_contact_added AFTER INSERT ON order_contact BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) SELECT NEW.buyer_id, NEW.performance_id, NEW.hold_id
    UNION ALL SELECT '', NEW.performance_id, NEW.received_order_id WHERE NEW.received_order_id IS NOT NULL;
END;

CREATE TRIGGER contact_changed AFTER UPDATE OF name, email, phone ON contact BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) SELECT NEW.buyer_id, NEW.organiser, -1 FROM search_progress WHERE stage > 0;
END;

CREATE TRIGGER order_contact_changed AFTER UPDATE OF name, email, phone ON order_contact BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) SELECT NEW.buyer_id, NEW.performance_id, NEW.hold_id
    UNION ALL SELECT '', NEW.performance_id, NEW.received_order_id WHERE NEW.received_order_id IS NOT NULL;
END;

CREATE TRIGGER contact_deleted AFTER DELETE ON contact BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) SELECT OLD.buyer_id, OLD.organiser, -1 FROM search_progress WHERE stage > 0;
END;

CREATE TRIGGER order_contact_deleted AFTER DELETE ON order_contact BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) SELECT OLD.buyer_id, OLD.performance_id, OLD.hold_id
    UNION ALL SELECT '', OLD.performance_id, OLD.received_order_id WHERE OLD.received_order_id IS NOT NULL;
END;
