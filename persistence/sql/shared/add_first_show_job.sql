INSERT INTO last_show_job (organiser, job_id) VALUES ($1, $2) ON CONFLICT DO NOTHING
