SELECT max(number) FROM account_change
WHERE number < $1 OR number = (SELECT number FROM account_change ORDER BY number DESC LIMIT 1 OFFSET $2)
