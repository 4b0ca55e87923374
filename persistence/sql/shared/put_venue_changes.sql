-- Only onto the revision before: whoever has read an older one has missed a change.
INSERT INTO venue_changes (venue_id, revision, display_name, time_zone, is_deleted, hints, address)
VALUES ($1, $2, $3, $4, $5, $6, $7)
ON CONFLICT (venue_id) DO UPDATE SET
    revision = excluded.revision,
    display_name = excluded.display_name,
    time_zone = excluded.time_zone,
    is_deleted = excluded.is_deleted,
    hints = excluded.hints,
    address = excluded.address
WHERE venue_changes.revision + 1 = excluded.revision AND NOT venue_changes.is_deleted
