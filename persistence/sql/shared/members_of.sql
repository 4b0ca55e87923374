-- Each row has an id, and for an e-mail address also that id in lower case.
SELECT member_id, grade, birth_year, birth_month_day, updated_at_ms
FROM member WHERE member_id IN (SELECT value ->> 0 FROM {rows})
UNION SELECT member_id, grade, birth_year, birth_month_day, updated_at_ms
FROM member WHERE member_id LIKE '%@%' AND lower(member_id) IN (SELECT value ->> 1 FROM {rows})
ORDER BY member_id
