INSERT INTO organiser_account (organiser) VALUES ($1) ON CONFLICT DO NOTHING
