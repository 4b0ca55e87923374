-- An identity has joined its member by an address, which may have been another person's.
DELETE FROM sign_in_address WHERE email_key NOT LIKE '%@%' AND buyer_id IN (
    SELECT known.buyer_id FROM {rows} JOIN sign_in_address known ON known.buyer_id = value ->> 1
    WHERE known.email_key <> value ->> 0 AND known.email_key LIKE '%@%'
    UNION SELECT known.buyer_id FROM {rows} JOIN sign_in_address known ON known.email_key = value ->> 0
    WHERE known.buyer_id <> value ->> 1 AND NOT (known.buyer_id LIKE 'buyer-%' AND length(known.buyer_id) = 38)
)
