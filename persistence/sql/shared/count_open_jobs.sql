SELECT count(*) FROM job
WHERE state IN ('PENDING', 'RUNNING') AND kind = $1 AND substr(arguments, 1, length($2)) = $2
