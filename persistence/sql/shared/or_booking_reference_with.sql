OR EXISTS (
    SELECT 1 FROM booking_prefix
    WHERE booking_prefix.performance_id = orders.performance_id AND lower(prefix) || '-' || orders.order_id LIKE ${text} ESCAPE '\'
)
