-- Nothing: SQLite has no triggers for a whole statement, and no settings of a transaction.
SELECT 1;
