UPDATE sign_in_address SET buyer_id = former_id, former_id = NULL, generation = (SELECT CAST(value ->> 2 AS BIGINT) FROM {rows} LIMIT 1)
WHERE former_id IS NOT NULL AND email_key IN (
    SELECT known.email_key FROM {rows} JOIN sign_in_address known ON known.buyer_id = value ->> 1 AND known.email_key <> value ->> 0
)
