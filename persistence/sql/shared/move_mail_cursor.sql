INSERT INTO mail_cursor (id, cursor_at) VALUES (1, $2)
ON CONFLICT (id) DO UPDATE SET cursor_at = excluded.cursor_at WHERE mail_cursor.cursor_at = $1
