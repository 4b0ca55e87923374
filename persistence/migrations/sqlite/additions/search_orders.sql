-- Queues orders for the tables of search.sql, and finds those that are unsettled or have changed after their first hour.
CREATE TRIGGER order_added AFTER INSERT ON orders BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) VALUES ('', NEW.performance_id, NEW.order_id);
END;

CREATE TRIGGER order_changed AFTER UPDATE ON orders
WHEN (OLD.buyer_id, OLD.payment_key, OLD.reference) IS NOT (NEW.buyer_id, NEW.payment_key, NEW.reference) BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) VALUES ('', NEW.performance_id, NEW.order_id);
END;

CREATE INDEX orders_unsettled ON orders (created_at_ms, performance_id, order_id)
WHERE state IN ('PAYING', 'AWAITING_DEPOSIT', 'REFUNDING');

CREATE INDEX orders_changed_late ON orders (updated_at_ms, created_at_ms, performance_id, order_id)
WHERE updated_at_ms - created_at_ms > 3600000;
