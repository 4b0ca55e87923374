UPDATE access_code_reservation SET is_freed = true WHERE code_key = $1 AND NOT is_freed
