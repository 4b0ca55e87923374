INSERT INTO venue_summary (venue_id, body) VALUES ($1, $2) ON CONFLICT (venue_id) DO UPDATE SET body = excluded.body
