-- Filled in by `order_list.rs`: each filter has a statement, and so the plan of its own index.
SELECT performance_id, order_id, buyer_id, state, amount_minor, refunded_minor, currency,
    CAST(seats AS TEXT) AS seats, payment_key, created_at_ms, updated_at_ms, sequence,
    hold_id, CAST(seats_left AS TEXT) AS seats_left, decline_reason, CAST(details AS TEXT) AS details, reference
    {texts}
FROM {source}
WHERE (created_at_ms, performance_id, order_id) {after} ($1, $2, $3)
    AND (created_at_ms, performance_id, order_id) {until} ($4, $5, $6)
    {filter}
ORDER BY created_at_ms {way}, performance_id {way}, order_id {way}
LIMIT $7
