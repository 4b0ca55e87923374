SELECT number, seed, start_ms, start_after_ms, request_id FROM ticket_key ORDER BY number
