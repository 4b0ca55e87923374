-- How many coupons of a campaign each of these members was ever issued, also under the id from before a member import.
-- Members without one are left out.
SELECT asked.value, count(*)
FROM json_each($2) AS asked
CROSS JOIN coupon c ON c.campaign_id = $1 AND c.member_id IN (
    asked.value, (SELECT former_id FROM sign_in_address WHERE buyer_id = asked.value AND email_key LIKE '%@%' LIMIT 1)
)
GROUP BY asked.value
