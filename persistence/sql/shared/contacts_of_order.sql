-- The name, address and phone number of each contact of a row of `orders`, each followed by the separator.
COALESCE((
    SELECT string_agg(name || '{separator}' || email || '{separator}' || phone || '{separator}', '') FROM contact
    WHERE contact.buyer_id = orders.buyer_id AND (orders.performance_id LIKE organiser || '--%' OR organiser = '' AND (
        {is_for_house}
        OR length(orders.buyer_id) >= 16
            AND (substr(orders.buyer_id, 1, 6) IN ('buyer-', 'guest-') OR substr(orders.buyer_id, 1, 8) = 'counter-')
        OR amount_minor > 0 AND details ->> 'paid_at_ms' IS NOT NULL AND details ->> 'settle_by_ms' IS NULL
            AND details ->> 'channel' IS NULL
    ))
), '') || COALESCE((
    SELECT string_agg(name || '{separator}' || email || '{separator}' || phone || '{separator}' || CASE is_gift
        WHEN 1 THEN payer_name || '{separator}' || payer_email || '{separator}' || payer_phone || '{separator}' ELSE ''
    END, '') FROM order_contact own
    WHERE own.performance_id = orders.performance_id AND own.hold_id = orders.hold_id
        AND COALESCE(received_order_id, orders.order_id) = orders.order_id
), '') AS contacts,
(SELECT prefix FROM booking_prefix WHERE booking_prefix.performance_id = orders.performance_id) AS prefix
