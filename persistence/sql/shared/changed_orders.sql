-- Goes through the orders up to a performance ($5) once, by their key, whatever the pages: there is no index of changes, since every payment would have to keep it.
SELECT performance_id, order_id, buyer_id, state, amount_minor, refunded_minor, currency,
    CAST(seats AS TEXT) AS seats, payment_key, created_at_ms, updated_at_ms, sequence,
    hold_id, CAST(seats_left AS TEXT) AS seats_left, decline_reason, CAST(details AS TEXT) AS details, reference
FROM orders
WHERE (performance_id, order_id) > ($1, $2) AND performance_id <= $5 AND updated_at_ms >= $3
ORDER BY performance_id, order_id
LIMIT $4
