-- Mail to buyers. A row has the cause of a message, and neither its text nor an address. A sender leases a row by moving `due_at_ms`.
CREATE TABLE mail (
    mail_id text COLLATE "C" NOT NULL PRIMARY KEY,
    kind text NOT NULL,
    organiser text COLLATE "C" NOT NULL,
    performance_id text COLLATE "C" NOT NULL,
    buyer_id text COLLATE "C" NOT NULL,
    order_id bigint NOT NULL,
    details text NOT NULL,
    queue bigint NOT NULL,
    created_at_ms bigint NOT NULL,
    state text NOT NULL,
    tries bigint NOT NULL,
    answer text NOT NULL,
    ready_at_ms bigint NOT NULL,
    due_at_ms bigint NOT NULL
);

CREATE INDEX mail_by_queue ON mail (queue, due_at_ms) WHERE state = 'WAITING';
CREATE INDEX mail_by_time ON mail (created_at_ms, mail_id);
CREATE INDEX mail_by_buyer ON mail (buyer_id, created_at_ms, mail_id);

-- The position of the mail queue in the change feed. The row exists while mail is on.
CREATE TABLE mail_cursor (
    id bigint NOT NULL PRIMARY KEY CHECK (id = 1),
    cursor_at text NOT NULL
);

-- The performances in which a buyer has joined a waitlist, from the change feed.
CREATE TABLE waitlist_buyer (
    buyer_id text COLLATE "C" NOT NULL,
    performance_id text COLLATE "C" NOT NULL,
    PRIMARY KEY (buyer_id, performance_id)
);
