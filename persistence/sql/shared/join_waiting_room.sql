-- Replaces the list of performances ($2) by a longer one ($3), unless it has changed.
UPDATE waiting_room SET performances = $3 WHERE log_id = $1 AND room_id IS NOT NULL AND performances = $2
