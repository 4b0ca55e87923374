-- The organiser and the promo code of a campaign, in the form in which codes are compared; NULL without a code.

-- A running vacuum gives way after a second.
SET LOCAL lock_timeout = '10s';
LOCK TABLE coupon_campaign IN SHARE UPDATE EXCLUSIVE MODE;
SET LOCAL lock_timeout = '1s';

ALTER TABLE coupon_campaign ADD COLUMN promo_key text COLLATE "C";
CREATE UNIQUE INDEX coupon_campaign_by_promo_key ON coupon_campaign (promo_key) WHERE promo_key IS NOT NULL;
