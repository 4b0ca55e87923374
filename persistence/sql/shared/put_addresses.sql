INSERT INTO sign_in_address (email_key, buyer_id) SELECT value ->> 0, value ->> 1 FROM {rows} WHERE true
ON CONFLICT (email_key) DO UPDATE SET buyer_id = excluded.buyer_id WHERE sign_in_address.buyer_id <> excluded.buyer_id
