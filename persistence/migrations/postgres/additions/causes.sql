-- Who has caused what the outbox tells; empty where an older release has. Coupons of many callers are issued by one statement, so each says who
-- asked for it.
-- Coupons first: a running node locks them before the outbox, except when it erases somebody.
ALTER TABLE coupon ADD COLUMN issued_by text NOT NULL DEFAULT '';
ALTER TABLE outbox ADD COLUMN caused_by text NOT NULL DEFAULT '';

CREATE OR REPLACE FUNCTION tell_of_issued_coupons() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO outbox (at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by)
    SELECT issued_at_ms, 'COUPON_ISSUED', member_id, coupon_id, expires_at_ms, issued_by FROM issued;
    RETURN NULL;
END $$;
