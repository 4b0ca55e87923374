SELECT body FROM venue_summary WHERE venue_id = $1
