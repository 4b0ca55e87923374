INSERT INTO waitlist_buyer (buyer_id, performance_id) SELECT value ->> 0, value ->> 1 FROM {rows} WHERE true
ON CONFLICT DO NOTHING
