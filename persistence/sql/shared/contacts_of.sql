SELECT buyer_id, organiser, name, email, phone, language, updated_at_ms
FROM contact WHERE buyer_id IN (SELECT value ->> 0 FROM {rows}) ORDER BY buyer_id, organiser
