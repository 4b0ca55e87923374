-- A repetition writes the row again, so that it also waits for a durable commit.
INSERT INTO picture (picture_id, media_type, content, thumbnail) VALUES ($1, $2, $3, $4)
ON CONFLICT (picture_id) DO UPDATE SET media_type = picture.media_type
