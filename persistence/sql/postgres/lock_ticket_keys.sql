-- Waits for an insert that has read the clock and is not committed yet.
LOCK TABLE ticket_key IN SHARE MODE
