DELETE FROM access_code_buyer WHERE buyer_id = $1
