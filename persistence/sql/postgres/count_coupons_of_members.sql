-- How many coupons of a campaign each of these members was ever issued, also under the id from before a member import.
-- Members without one are left out. Each is looked up, as in coupons_by_key.sql.
SELECT asked.value, own.count + former.count
FROM json_array_elements_text($2::json) AS asked (value), LATERAL (
    SELECT count(*) FROM coupon WHERE campaign_id = $1 AND member_id = asked.value
) AS own, LATERAL (
    SELECT count(*) FROM coupon WHERE campaign_id = $1 AND member_id = (
        SELECT former_id FROM sign_in_address WHERE buyer_id = asked.value AND email_key LIKE '%@%' LIMIT 1
    )
) AS former
WHERE own.count + former.count > 0
