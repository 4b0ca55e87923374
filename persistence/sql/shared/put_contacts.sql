INSERT INTO contact (buyer_id, organiser, name, email, phone, language, email_key, search_text, updated_at_ms)
SELECT value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4, value ->> 5, value ->> 6, value ->> 7, CAST(value ->> 8 AS BIGINT)
-- SQLite would take ON for a join without the condition.
FROM {rows} WHERE true
ON CONFLICT (buyer_id, organiser) DO UPDATE SET
    name = excluded.name, email = excluded.email, phone = excluded.phone, language = excluded.language,
    email_key = excluded.email_key, search_text = excluded.search_text, updated_at_ms = excluded.updated_at_ms
