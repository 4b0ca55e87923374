SELECT job_id, EXISTS (SELECT 1 FROM job WHERE job.job_id = last_show_job.job_id AND state IN ('PENDING', 'RUNNING'))
FROM last_show_job
WHERE organiser = $1
