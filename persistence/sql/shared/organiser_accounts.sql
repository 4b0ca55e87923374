SELECT organiser FROM organiser_account WHERE organiser >= $1 ORDER BY organiser LIMIT $2
