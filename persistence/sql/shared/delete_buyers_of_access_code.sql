DELETE FROM access_code_buyer WHERE code_key = $1
