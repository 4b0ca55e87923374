SELECT fingerprint FROM access_code_batch WHERE batch_id = $1
