-- What a large snapshot has behind its body, from form 8 on. Each attempt to store one has a number of its own, and the snapshot names the
-- attempt that it came from.
CREATE TABLE snapshot_part (
    performance_id text   COLLATE "C" NOT NULL,
    attempt        bigint NOT NULL,
    part           bigint NOT NULL,
    sequence       bigint NOT NULL,
    bytes          bytea  NOT NULL,
    written_at     timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (performance_id, attempt, part)
);
ALTER TABLE snapshot ADD COLUMN attempt bigint;
