-- Also matches a room that an earlier attempt of this update has changed.
UPDATE waiting_room SET settings = $3, version = CASE WHEN version = $2 THEN version + 1 ELSE version END
WHERE log_id = $1 AND room_id IS NOT NULL AND (version = $2 OR version - 1 = $2 AND settings = $3)
RETURNING room_id, log_id, organiser, settings, version, performances, created_at_ms
