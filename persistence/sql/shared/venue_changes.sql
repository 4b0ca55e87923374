SELECT venue_id, revision, display_name, time_zone, is_deleted, hints, address
FROM venue_changes
WHERE venue_id BETWEEN $1 AND $2
ORDER BY venue_id
LIMIT $3
