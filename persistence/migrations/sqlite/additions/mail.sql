-- Mail to buyers. A row has the cause of a message, and neither its text nor an address. A sender leases a row by moving `due_at_ms`.
CREATE TABLE mail (
    mail_id TEXT NOT NULL PRIMARY KEY,
    kind TEXT NOT NULL,
    organiser TEXT NOT NULL,
    performance_id TEXT NOT NULL,
    buyer_id TEXT NOT NULL,
    order_id INTEGER NOT NULL,
    details TEXT NOT NULL,
    queue INTEGER NOT NULL,
    created_at_ms INTEGER NOT NULL,
    state TEXT NOT NULL,
    tries INTEGER NOT NULL,
    answer TEXT NOT NULL,
    ready_at_ms INTEGER NOT NULL,
    due_at_ms INTEGER NOT NULL
) STRICT;

CREATE INDEX mail_by_queue ON mail (queue, due_at_ms) WHERE state = 'WAITING';
CREATE INDEX mail_by_time ON mail (created_at_ms, mail_id);
CREATE INDEX mail_by_buyer ON mail (buyer_id, created_at_ms, mail_id);

-- The position of the mail queue in the change feed. The row exists while mail is on.
CREATE TABLE mail_cursor (
    id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
    cursor_at TEXT NOT NULL
) STRICT;

-- The performances in which a buyer has joined a waitlist, from the change feed.
CREATE TABLE waitlist_buyer (
    buyer_id TEXT NOT NULL,
    performance_id TEXT NOT NULL,
    PRIMARY KEY (buyer_id, performance_id)
) STRICT;
