SELECT own.*,
    (SELECT display_name FROM coupon_campaign WHERE campaign_id = own.campaign_id) AS display_name,
    (SELECT terms FROM coupon_campaign WHERE campaign_id = own.campaign_id) AS terms
FROM coupon own
WHERE member_id {is_listed}
ORDER BY state <> 'ISSUED', coupon_id DESC
LIMIT $2
