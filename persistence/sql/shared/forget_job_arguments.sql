-- Those of a job, and of others with the same ones: it may have been tried before. Of the fingerprint see `Fingerprint::shortened`.
UPDATE job SET arguments = '{}', fingerprint = fingerprint & 255
WHERE arguments = (SELECT arguments FROM job WHERE job_id = $1) AND arguments <> '{}'
