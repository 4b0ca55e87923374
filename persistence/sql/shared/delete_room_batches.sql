DELETE FROM waiting_room_batch WHERE log_id = $1 AND sequence <= $2
