-- Names could be tried on the fingerprint. A repetition of the request is refused, and so has no second effect.
UPDATE job SET arguments = $2, fingerprint = CASE WHEN fingerprint IS NOT NULL THEN 0 END WHERE job_id = $1 AND arguments <> $2
