-- Nothing: SQLite has each snapshot in one piece.
SELECT 1;
