-- Whoever has changed their own record, as an administrator, is named there as well.
UPDATE outbox
SET member_id = $2, caused_by = CASE WHEN caused_by = 'admin:' || $1 THEN 'caller' ELSE caused_by END
WHERE member_id = $1 OR member_copy = $1
