-- A JSON array of arrays: id, tickets.
UPDATE access_code_reservation
SET tickets = change.value ->> 1, pending_until_ms = NULL
FROM json_each($1) AS change
WHERE reservation_id = change.value ->> 0
