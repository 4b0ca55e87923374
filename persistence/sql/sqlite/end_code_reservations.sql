-- Ids as a JSON array.
DELETE FROM access_code_reservation WHERE reservation_id IN (SELECT value FROM json_each($1))
