UPDATE last_account_change SET number = greatest(number + 1, (extract(epoch FROM clock_timestamp()) * 1000)::bigint)
