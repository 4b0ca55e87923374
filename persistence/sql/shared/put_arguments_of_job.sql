-- Of the fingerprint see `Fingerprint::shortened`.
UPDATE job SET arguments = $2, fingerprint = fingerprint & 255 WHERE job_id = $1 AND arguments <> $2
