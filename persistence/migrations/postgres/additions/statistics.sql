-- Makes ANALYZE of the journal cheap. It took a core for a third of a second, each minute of a busy sale.

-- The changes below wait for a running vacuum, which gives way after a second. No append waits meanwhile.
SET LOCAL lock_timeout = '10s';
ALTER TABLE journal
    -- Nobody searches by these.
    ALTER COLUMN body SET STATISTICS 0,
    ALTER COLUMN checksum SET STATISTICS 0,
    ALTER COLUMN chain SET STATISTICS 0,
    ALTER COLUMN at_ms SET STATISTICS 0,
    ALTER COLUMN epoch SET STATISTICS 0,
    ALTER COLUMN entries SET STATISTICS 0,
    ALTER COLUMN commit_copy SET STATISTICS 0,
    -- With these, ANALYZE reads fewer rows: 3,000 instead of 30,000. Every statement goes by an index.
    ALTER COLUMN performance_id SET STATISTICS 10,
    ALTER COLUMN sequence SET STATISTICS 10,
    ALTER COLUMN kind SET STATISTICS 10,
    ALTER COLUMN commit_number SET STATISTICS 10,
    ALTER COLUMN rewritten SET STATISTICS 10;
ALTER TABLE journal_names
    ALTER COLUMN names SET STATISTICS 0,
    ALTER COLUMN performance_id SET STATISTICS 10,
    ALTER COLUMN sequence SET STATISTICS 10;
