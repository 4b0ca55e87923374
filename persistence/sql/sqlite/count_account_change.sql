UPDATE last_account_change SET number = max(number + 1, CAST(unixepoch('subsec') * 1000 AS INTEGER))
