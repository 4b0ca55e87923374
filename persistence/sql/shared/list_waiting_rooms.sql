SELECT room_id, log_id, organiser, settings, version, performances, created_at_ms
FROM waiting_room
WHERE organiser = coalesce($1, organiser) AND room_id > $2
ORDER BY room_id
LIMIT $3
