-- Ids as a JSON array.
SELECT performance_id, bucket, venue_id, request_id, fingerprint, body, created_at_ms,
    (SELECT body FROM performance_changes WHERE performance_id = performance.performance_id) AS changes,
    EXISTS (SELECT 1 FROM cancellation WHERE performance_id = performance.performance_id) AS is_cancelled,
    (SELECT count(*) FROM order_seat WHERE performance_id = performance.performance_id) AS ordered_seats
FROM performance
WHERE performance_id = ANY (ARRAY(SELECT json_array_elements_text($1::json)))
ORDER BY performance_id
