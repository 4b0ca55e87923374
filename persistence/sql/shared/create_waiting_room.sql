-- The update changes nothing. It makes the statement return a room that exists.
INSERT INTO waiting_room (room_id, organiser, settings, created_at_ms) VALUES ($1, $2, $3, $4)
ON CONFLICT (room_id) DO UPDATE SET version = waiting_room.version
RETURNING room_id, log_id, organiser, settings, version, performances, created_at_ms
