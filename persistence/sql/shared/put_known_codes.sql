UPDATE access_code_batch SET known_codes = $2 WHERE batch_id = $1
