SELECT body FROM show_plan WHERE job_id = $1 AND part = $2
