DELETE FROM mail
WHERE mail_id IN (SELECT mail_id FROM mail WHERE created_at_ms < $1 AND ready_at_ms < $1 AND state <> 'WAITING' LIMIT $2)
