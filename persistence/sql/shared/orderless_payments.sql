SELECT payment_key FROM payment_difference
WHERE order_reference = $1 AND performance_id = '' AND closed_at_ms IS NULL
ORDER BY payment_key
