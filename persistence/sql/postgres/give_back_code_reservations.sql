-- Ids as a JSON array. Reservations that a crash has left pending go too, but only after a day: a late commit must find its row.
DELETE FROM access_code_reservation
WHERE (reservation_id = ANY (ARRAY(SELECT json_array_elements_text($1::json)::bigint)) AND pending_until_ms IS NOT NULL)
    OR pending_until_ms < (extract(epoch FROM statement_timestamp()) * 1000)::bigint - 86400000
