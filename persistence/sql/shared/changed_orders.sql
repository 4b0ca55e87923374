-- Orders that have changed at $4 or later, but were created before $5, which is at least an hour earlier. The sums keep the planner from
-- the index by creation time, with which it would read all older orders.
SELECT orders.performance_id, orders.order_id, buyer_id, state, amount_minor, refunded_minor, currency,
    CAST(seats AS TEXT) AS seats, payment_key, created_at_ms, updated_at_ms, sequence,
    hold_id, CAST(seats_left AS TEXT) AS seats_left, decline_reason, CAST(details AS TEXT) AS details, reference
FROM (
    SELECT performance_id, order_id FROM orders
    WHERE updated_at_ms - created_at_ms > 3600000 AND {changed_since}
        AND created_at_ms + 0 < $5 AND (created_at_ms + 0, performance_id, order_id) > ($1, $2, $3)
    ORDER BY created_at_ms + 0, performance_id, order_id
    LIMIT $6
) AS late CROSS JOIN orders
WHERE orders.performance_id = late.performance_id AND orders.order_id = late.order_id
ORDER BY created_at_ms, orders.performance_id, orders.order_id
