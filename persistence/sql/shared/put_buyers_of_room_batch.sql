-- Replaces the buyer ids ($3) of a batch, unless another erasure has changed them.
UPDATE waiting_room_batch SET buyers = $4 WHERE log_id = $1 AND sequence = $2 AND buyers = $3
