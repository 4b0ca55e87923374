SELECT answer FROM change_request WHERE request_id = $1 AND answer IS NOT NULL
UNION ALL
SELECT answer FROM show_request WHERE request_id = $1 AND answer IS NOT NULL
