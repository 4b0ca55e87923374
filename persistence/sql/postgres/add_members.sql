-- As `put_members.sql`, for members that are all new. Fails if one exists.
INSERT INTO member (member_id, grade, birth_year, birth_month_day, updated_at_ms)
SELECT * FROM unnest($1::text[], $2::text[], $3::bigint[], $4::bigint[], $5::bigint[])
    AS sent (member_id, grade, birth_year, birth_month_day, updated_at_ms)
-- Every release locks members in this order, by the database's collation, so two imports never wait for each other in a circle.
ORDER BY member_id
