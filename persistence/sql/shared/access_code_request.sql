SELECT fingerprint, known_codes FROM access_code_batch WHERE batch_id = $1
