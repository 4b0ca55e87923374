-- The organiser and the promo code of a campaign, in the form in which codes are compared; NULL without a code.
ALTER TABLE coupon_campaign ADD COLUMN promo_key TEXT;
CREATE UNIQUE INDEX coupon_campaign_by_promo_key ON coupon_campaign (promo_key) WHERE promo_key IS NOT NULL;
