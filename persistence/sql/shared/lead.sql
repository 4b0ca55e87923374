-- For a live run: when nobody leads, it does itself, or whoever does is over, or has not renewed its lead since it was seen
-- ($4 to $6).
INSERT INTO leader (only_row, node, incarnation, lease_until_ms)
SELECT 1, node_id, incarnation, (SELECT now_ms FROM clock) + $3
FROM node
WHERE node_id = $1 AND incarnation = $2 AND state <> 'DEAD'
ON CONFLICT (only_row) DO UPDATE SET
    node = excluded.node, incarnation = excluded.incarnation, lease_until_ms = excluded.lease_until_ms
WHERE (leader.node, leader.incarnation) = (excluded.node, excluded.incarnation)
    OR (leader.node, leader.incarnation, leader.lease_until_ms) = ($4, $5, $6)
    OR NOT EXISTS (
        SELECT 1 FROM node AS n
        WHERE n.node_id = leader.node AND n.incarnation = leader.incarnation AND n.state <> 'DEAD'
    )
