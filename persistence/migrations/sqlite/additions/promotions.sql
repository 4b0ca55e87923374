-- Nothing: SQLite has no standby.
SELECT 1;
