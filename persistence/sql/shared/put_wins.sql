INSERT INTO ballot_win (ballot_id, round, place, receipt, option_number, performance_id)
SELECT value ->> 0, CAST(value ->> 1 AS BIGINT), CAST(value ->> 2 AS BIGINT), CAST(value ->> 3 AS BIGINT), CAST(value ->> 4 AS BIGINT), value ->> 5
-- SQLite would take ON for a join without the condition.
FROM {rows} WHERE true
ON CONFLICT DO NOTHING
