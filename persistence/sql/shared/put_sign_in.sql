INSERT INTO sign_in (
    sign_in_id, revision, email, email_key, language, mail_id, issued_at_ms, attempts_left, counted_since_ms, codes_counted, wrong_codes
)
VALUES ($1, $2 + 1, $3, $4, $5, $6, $7, $8, $9, $10, $11)
ON CONFLICT (sign_in_id) DO UPDATE SET
    revision = excluded.revision, email = excluded.email, language = excluded.language, mail_id = excluded.mail_id,
    issued_at_ms = excluded.issued_at_ms, attempts_left = excluded.attempts_left,
    counted_since_ms = excluded.counted_since_ms, codes_counted = excluded.codes_counted, wrong_codes = excluded.wrong_codes
WHERE sign_in.revision = $2
