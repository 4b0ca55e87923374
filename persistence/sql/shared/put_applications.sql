INSERT INTO ballot_application (ballot_id, receipt, buyer_id, seats, choices)
SELECT $2, CAST(value ->> 0 AS BIGINT), value ->> 1, CAST(value ->> 2 AS BIGINT), value ->> 3
-- The close waits for the lock, so it either follows this statement or refuses it.
FROM {rows} WHERE EXISTS (SELECT 1 FROM ballot WHERE ballot_id = $2 AND is_open = 1 {for_share})
ON CONFLICT (buyer_id, ballot_id) DO UPDATE SET seats = excluded.seats, choices = excluded.choices
RETURNING receipt, buyer_id
