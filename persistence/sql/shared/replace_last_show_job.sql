-- Of two callers that follow the same job ($3), the second waits for the first, and then finds another job in the row.
UPDATE last_show_job SET job_id = $2
WHERE organiser = $1 AND job_id = $3
    AND NOT EXISTS (SELECT 1 FROM job WHERE job.job_id = $3 AND job.job_id <> $2 AND state IN ('PENDING', 'RUNNING'))
