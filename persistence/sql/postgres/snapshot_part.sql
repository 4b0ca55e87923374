SELECT bytes
FROM snapshot JOIN snapshot_part USING (performance_id, attempt)
WHERE performance_id = $1 AND snapshot.sequence = $2 AND part = $3
