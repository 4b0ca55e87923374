UPDATE access_code_reservation SET buyer_id = $2 WHERE buyer_id = $1
