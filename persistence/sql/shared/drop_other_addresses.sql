DELETE FROM sign_in_address
WHERE email_key LIKE '%@%' AND email_key IN (
    SELECT known.email_key FROM {rows} JOIN sign_in_address known ON known.buyer_id = value ->> 1 AND known.email_key <> value ->> 0
)
