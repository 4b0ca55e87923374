-- Only an id that a sign-in has drawn is remembered. Another member with this address may be another person.
INSERT INTO sign_in_address AS known (email_key, buyer_id, generation)
SELECT value ->> 0, value ->> 1, CAST(value ->> 2 AS BIGINT) FROM {rows} WHERE true
ON CONFLICT (email_key) DO UPDATE SET
    buyer_id = excluded.buyer_id,
    is_chosen = 0,
    former_id = CASE
        WHEN known.buyer_id LIKE 'buyer-%' AND length(known.buyer_id) = 38 THEN known.buyer_id
        ELSE NULLIF(known.former_id, excluded.buyer_id)
    END
WHERE known.buyer_id <> excluded.buyer_id
