-- A former owner of a performance may write late: what is of a later entry stays.
INSERT INTO listed_sale (performance_id, sequence, body, change)
SELECT sent.*, (SELECT number FROM listing_change)
FROM UNNEST($1::text[], $2::bigint[], $3::bytea[]) AS sent (performance_id, sequence, body)
ON CONFLICT (performance_id) DO UPDATE
SET sequence = excluded.sequence, body = excluded.body, change = excluded.change
WHERE excluded.sequence >= listed_sale.sequence
