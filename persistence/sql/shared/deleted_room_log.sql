SELECT min(log_id) FROM waiting_room WHERE room_id IS NULL
