SELECT count(*) FROM coupon WHERE campaign_id = $1 AND state IN ('RESERVED', 'REDEEMED')
