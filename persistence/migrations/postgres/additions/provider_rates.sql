-- Until when some node has reserved the calls of one kind to one account of the payment provider.
CREATE TABLE provider_rate (
    queue text COLLATE "C" NOT NULL PRIMARY KEY,
    free_at bigint NOT NULL
);
