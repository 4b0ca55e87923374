-- For count_coupon_orders.sql. Built concurrently, because a migration would block all payments while it reads the table.
CREATE INDEX CONCURRENTLY coupon_in_order ON coupon (campaign_id) WHERE state IN ('RESERVED', 'REDEEMED')
