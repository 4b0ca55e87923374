UPDATE ballot_application SET buyer_id = NULL
WHERE buyer_id = $1 AND (seats = 0 OR ballot_id IN (SELECT ballot_id FROM ballot WHERE due_at_ms IS NULL))
