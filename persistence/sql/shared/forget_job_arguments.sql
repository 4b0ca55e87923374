-- Those of a job, and of others with the same ones: it may have been tried before. Names could be tried on the fingerprint of its request. A
-- repetition of that request starts another job, which finds nothing.
UPDATE job SET arguments = '{}', request_id = NULL, fingerprint = NULL
WHERE arguments = (SELECT arguments FROM job WHERE job_id = $1) AND arguments <> '{}'
