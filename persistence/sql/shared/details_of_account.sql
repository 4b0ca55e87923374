SELECT 0 AS is_checkout, name, email, phone, language FROM contact WHERE buyer_id = $1 AND organiser = $2
UNION ALL SELECT * FROM (
    SELECT 1,
        CASE is_gift WHEN 1 THEN payer_name ELSE name END,
        CASE is_gift WHEN 1 THEN payer_email ELSE email END,
        CASE is_gift WHEN 1 THEN payer_phone ELSE phone END,
        language
    FROM order_contact
    WHERE payer_id = $1 AND hold_id > 0 AND substr(performance_id, 1, length(CAST($3 AS TEXT))) = $3
    ORDER BY updated_at_ms DESC, buyer_id, performance_id, hold_id LIMIT 1
) AS latest
