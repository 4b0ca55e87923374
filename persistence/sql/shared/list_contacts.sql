SELECT buyer_id, organiser, name, email, phone, language, updated_at_ms
FROM contact WHERE {email} AND (buyer_id, organiser) > ($2, $3) ORDER BY buyer_id, organiser LIMIT $4
