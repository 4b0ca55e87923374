EXISTS (
    SELECT 1 FROM contact
    WHERE contact.buyer_id = orders.buyer_id AND (search_text LIKE ${text} ESCAPE '\' OR search_text LIKE ${phone} ESCAPE '\')
        AND (orders.performance_id LIKE organiser || '--%' OR organiser = '' AND (
            {is_for_house}
            OR length(orders.buyer_id) >= 16
                AND (substr(orders.buyer_id, 1, 6) IN ('buyer-', 'guest-') OR substr(orders.buyer_id, 1, 8) = 'counter-')
            OR amount_minor > 0 AND details ->> 'paid_at_ms' IS NOT NULL AND details ->> 'settle_by_ms' IS NULL
                AND details ->> 'channel' IS NULL
        ))
) OR EXISTS (
    SELECT 1 FROM order_contact own
    WHERE own.performance_id = orders.performance_id AND own.hold_id = orders.hold_id
        AND COALESCE(received_order_id, orders.order_id) = orders.order_id
        AND (search_text LIKE ${text} ESCAPE '\' OR search_text LIKE ${phone} ESCAPE '\')
)
