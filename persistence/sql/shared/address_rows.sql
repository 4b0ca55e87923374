SELECT email_key, buyer_id, former_id, generation, is_separate, is_chosen FROM sign_in_address
WHERE buyer_id IN (SELECT value ->> 0 FROM {rows})
UNION SELECT email_key, buyer_id, former_id, generation, is_separate, is_chosen FROM sign_in_address
WHERE former_id IS NOT NULL AND former_id IN (SELECT value ->> 0 FROM {rows})
UNION SELECT email_key, buyer_id, former_id, generation, is_separate, is_chosen FROM sign_in_address
WHERE email_key = $2
ORDER BY email_key
