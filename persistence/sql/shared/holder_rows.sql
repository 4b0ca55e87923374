-- One row for each pair of a contact and an address of the buyer and of the payer. Each join has an index of its own.
SELECT own.*,
    known.buyer_id AS known_buyer_id, known.organiser AS known_organiser, known.name AS known_name,
    known.email AS known_email, known.phone AS known_phone, known.language AS known_language,
    known.updated_at_ms AS known_updated_at_ms,
    address.email_key AS address_key, address.buyer_id AS address_buyer_id, address.former_id, address.generation,
    address.is_separate, address.is_chosen
FROM (SELECT 0 AS is_payer UNION ALL SELECT 1) AS person
LEFT JOIN order_contact own ON own.buyer_id = $1 AND own.performance_id = $2 AND own.hold_id = $3
LEFT JOIN contact known ON known.buyer_id = CASE is_payer WHEN 0 THEN $1 ELSE NULLIF(own.payer_id, $1) END
LEFT JOIN sign_in_address address
    ON address.buyer_id = CASE is_payer WHEN 0 THEN $1 ELSE NULLIF(own.payer_id, $1) END
    OR address.former_id = CASE is_payer WHEN 0 THEN $1 ELSE NULLIF(own.payer_id, $1) END
