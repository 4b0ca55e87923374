UPDATE access_code SET buyers = 0, times_freed = times_freed + 1 WHERE code_key = $1
