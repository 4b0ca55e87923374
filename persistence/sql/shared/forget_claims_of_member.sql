-- As in rename_member_of_coupons.sql, names could be tried on the fingerprint.
UPDATE coupon_claim SET fingerprint = 0 WHERE coupon_id IN (SELECT coupon_id FROM coupon WHERE member_id = $1)
