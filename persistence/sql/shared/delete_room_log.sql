DELETE FROM waiting_room WHERE log_id = $1 AND room_id IS NULL
