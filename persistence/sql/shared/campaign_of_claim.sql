SELECT campaign_id FROM coupon WHERE request_id = $1
UNION ALL
SELECT campaign_id FROM coupon_claim claim JOIN coupon USING (coupon_id) WHERE claim.request_id = $1
