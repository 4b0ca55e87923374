-- The last order whose booking reference was issued without a suffix; 0 for none.
ALTER TABLE booking_prefix ADD COLUMN last_plain_order INTEGER NOT NULL DEFAULT 0;
UPDATE booking_prefix SET last_plain_order = COALESCE(
    (SELECT max(order_id) FROM orders WHERE orders.performance_id = booking_prefix.performance_id), 0);
