-- Unless it has renewed in the meantime.
UPDATE node SET state = 'DEAD', crashed_run = incarnation
WHERE node_id = $1 AND incarnation = $2 AND renewals = $3 AND lease_until_ms = $4 AND state <> 'DEAD'
RETURNING node_id
