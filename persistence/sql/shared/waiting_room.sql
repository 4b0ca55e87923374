SELECT room_id, log_id, organiser, settings, version, performances, created_at_ms FROM waiting_room WHERE room_id = $1
