SELECT sequence, epoch, buyers, body
FROM waiting_room_batch
WHERE log_id = $1 AND sequence > $2 AND sequence <= $3
ORDER BY sequence
