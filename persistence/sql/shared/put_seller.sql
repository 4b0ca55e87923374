INSERT INTO seller (organiser, revision, body) VALUES ($1, $2, $3)
ON CONFLICT (organiser) DO UPDATE SET revision = excluded.revision, body = excluded.body
WHERE seller.revision + 1 = excluded.revision
