-- Also matches a room that an earlier attempt of this update has changed.
UPDATE waiting_room SET settings = $3, version = $2 + 1
WHERE log_id = $1 AND room_id IS NOT NULL AND (version = $2 OR version = $2 + 1 AND settings = $3)
RETURNING room_id, log_id, organiser, settings, version, performances, created_at_ms
