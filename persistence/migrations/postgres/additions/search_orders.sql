-- Queues orders for the tables of search.sql. It has a transaction of its own, so that payments wait for no other table's lock.
CREATE FUNCTION queue_order() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO search_queue (buyer_id, scope, number) VALUES ('', NEW.performance_id, NEW.order_id);
    RETURN NULL;
END $$;

-- A running vacuum gives way after a second.
SET LOCAL lock_timeout = '10s';
LOCK TABLE orders IN SHARE UPDATE EXCLUSIVE MODE;
SET LOCAL lock_timeout = '1s';

CREATE TRIGGER order_added AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION queue_order();

CREATE TRIGGER order_changed AFTER UPDATE ON orders FOR EACH ROW
WHEN ((OLD.buyer_id, OLD.payment_key, OLD.reference) IS DISTINCT FROM (NEW.buyer_id, NEW.payment_key, NEW.reference))
EXECUTE FUNCTION queue_order();
