-- The first $1 distinct grades. Each step jumps to the next grade in `member_by_grade`; DISTINCT would read the whole index.
WITH RECURSIVE found (grade) AS (
    SELECT min(grade) FROM member
    UNION ALL
    SELECT (SELECT min(member.grade) FROM member WHERE member.grade > found.grade)
    FROM found
    WHERE found.grade IS NOT NULL
)
SELECT grade FROM found WHERE grade IS NOT NULL LIMIT $1
