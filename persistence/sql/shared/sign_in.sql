SELECT revision, email, language, mail_id, issued_at_ms, attempts_left, counted_since_ms, codes_counted, wrong_codes
FROM sign_in WHERE sign_in_id = $1
