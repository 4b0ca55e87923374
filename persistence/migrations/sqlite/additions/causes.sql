-- Who has caused what the outbox tells; empty where an older release has. Coupons of many callers are issued by one statement, so each says who
-- asked for it.
ALTER TABLE coupon ADD COLUMN issued_by TEXT NOT NULL DEFAULT '';
ALTER TABLE outbox ADD COLUMN caused_by TEXT NOT NULL DEFAULT '';

DROP TRIGGER coupon_issued;
CREATE TRIGGER coupon_issued AFTER INSERT ON coupon
BEGIN
    INSERT INTO outbox (commit_number, at_ms, kind, member_id, coupon_id, expires_at_ms, caused_by)
    SELECT 1 + number, new.issued_at_ms, 'COUPON_ISSUED', new.member_id, new.coupon_id, new.expires_at_ms, new.issued_by FROM last_commit;
END;
