-- How many coupons of a campaign each of these members was ever issued; members without one are left out. Each is looked up, as in
-- coupons_by_key.sql.
SELECT asked.value, c.count
FROM json_array_elements_text($2::json) AS asked (value), LATERAL (
    SELECT count(*) FROM coupon WHERE campaign_id = $1 AND member_id = asked.value
) AS c
WHERE c.count > 0
