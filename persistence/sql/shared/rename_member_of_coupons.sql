-- Names could be tried on the fingerprint. A repetition of the request is refused, and so has no second effect.
UPDATE coupon SET member_id = $2, fingerprint = CASE WHEN fingerprint IS NOT NULL THEN 0 END WHERE member_id = $1
