-- Ids as a JSON array. Reservations that a crash has left pending go too, but only after a day: a late commit must find its row.
DELETE FROM access_code_reservation
WHERE (reservation_id IN (SELECT value FROM json_each($1)) AND pending_until_ms IS NOT NULL)
    OR pending_until_ms < CAST(unixepoch('subsec') * 1000 AS INTEGER) - 86400000
