-- Nothing: SQLite gathers no statistics by itself.
SELECT 1;
