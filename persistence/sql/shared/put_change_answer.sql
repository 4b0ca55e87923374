UPDATE change_request SET answer = $2 WHERE request_id = $1 AND answer IS NULL
