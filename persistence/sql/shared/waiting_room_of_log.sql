SELECT room_id, log_id, organiser, settings, version, performances, created_at_ms
FROM waiting_room
WHERE log_id = $1 AND room_id IS NOT NULL
