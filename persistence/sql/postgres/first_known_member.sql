-- The first of the ids $1 that a member has. The order keeps the plan on the primary key, however small the table was when it was made.
SELECT member_id FROM member WHERE member_id = ANY ($1::text[]) ORDER BY member_id LIMIT 1
