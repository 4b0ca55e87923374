-- Members as one array per column. A row that is as it was is not written again.
INSERT INTO member (member_id, grade, birth_year, birth_month_day, updated_at_ms)
SELECT * FROM unnest($1::text[], $2::text[], $3::bigint[], $4::bigint[], $5::bigint[])
    AS sent (member_id, grade, birth_year, birth_month_day, updated_at_ms)
-- Every release locks members in this order, by the database's collation, so two imports never wait for each other in a circle.
ORDER BY member_id
ON CONFLICT (member_id) DO UPDATE SET
    grade = excluded.grade,
    birth_year = excluded.birth_year,
    birth_month_day = excluded.birth_month_day,
    updated_at_ms = excluded.updated_at_ms
WHERE (member.grade, member.birth_year, member.birth_month_day)
    IS DISTINCT FROM (excluded.grade, excluded.birth_year, excluded.birth_month_day)
