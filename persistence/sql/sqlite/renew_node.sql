-- Other nodes see that it has changed, and measure the lease by their own clocks.
UPDATE node SET renewals = renewals + 1, lease_ms = $3, lease_until_ms = (SELECT now_ms FROM clock) + $3
WHERE node_id = $1 AND incarnation = $2 AND state <> 'DEAD'
RETURNING (SELECT version FROM cluster_view)
