UPDATE waiting_room SET room_id = NULL WHERE log_id = $1
