SELECT log_id, sequence FROM waiting_room_batch WHERE (log_id, sequence) > ($1, $2) ORDER BY log_id, sequence LIMIT 1
