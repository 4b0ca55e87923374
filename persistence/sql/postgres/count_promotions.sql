-- Each promotion of a standby raises the server's timeline. The count grows by the difference, so it is right even if a
-- second failover has lost this update.
DO $$
DECLARE
    present bigint;
BEGIN
    -- A connection to a standby would outlive the promotion, and never see it.
    IF pg_is_in_recovery() THEN
        RAISE EXCEPTION 'the server is a standby; connect to the primary' USING ERRCODE = 'read_only_sql_transaction';
    END IF;
    BEGIN
        -- The control file shows a new timeline only after the next checkpoint.
        present := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
    EXCEPTION WHEN feature_not_supported OR object_not_in_prerequisite_state OR insufficient_privilege OR undefined_function THEN
        -- Some hosted servers hide their write-ahead log.
        RETURN;
    END;
    IF (SELECT timeline FROM promotion) IS DISTINCT FROM present THEN
        -- A new primary may have no synchronous standby yet.
        SET LOCAL synchronous_commit = local;
        -- A lower timeline is another server, with restored or replicated data.
        UPDATE promotion
        SET count = count + CASE WHEN timeline IS NULL THEN 0 ELSE greatest(present - timeline, 1) END, timeline = present
        WHERE timeline IS DISTINCT FROM present;
        IF FOUND THEN
            -- Orders and shops remember the numbers of lost coupons.
            PERFORM setval('coupon_coupon_id_seq', last_value + count * 1000000) FROM coupon_coupon_id_seq, promotion WHERE count > 0;
        END IF;
    END IF;
END $$
