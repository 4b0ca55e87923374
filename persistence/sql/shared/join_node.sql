-- Another run of a known name: whatever the earlier one was, it is over. An incarnation is the number of starts times 2^32, and a
-- random part ($6). On PostgreSQL, a trigger refuses the node if the database has a newer format than $5.
INSERT INTO node (node_id, incarnation, address, weight, state, lease_until_ms, lease_ms, form_max)
VALUES ($1, 4294967296 + $6, $2, $3, 'ACTIVE', (SELECT now_ms FROM clock) + $4, $4, $5)
ON CONFLICT (node_id) DO UPDATE SET
    incarnation = ((node.incarnation >> 32) << 32) + excluded.incarnation,
    address = excluded.address,
    weight = excluded.weight,
    state = excluded.state,
    lease_until_ms = excluded.lease_until_ms,
    lease_ms = excluded.lease_ms,
    renewals = 0,
    form_max = excluded.form_max
RETURNING incarnation
