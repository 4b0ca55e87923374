SELECT CAST(coalesce(sum(revision), 0) AS BIGINT) FROM venue_changes
