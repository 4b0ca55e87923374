-- A former owner of the performance may write late: what is of a later entry stays.
INSERT INTO listed_sale (performance_id, sequence, body, change)
VALUES ($1, $2, $3, (SELECT number FROM listing_change))
ON CONFLICT (performance_id) DO UPDATE
SET sequence = excluded.sequence, body = excluded.body, change = excluded.change
WHERE excluded.sequence >= listed_sale.sequence
