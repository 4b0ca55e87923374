-- As append_journal.sql, with seats and orders: still one statement, so that a node which freezes holds no lock.
-- Everything is decided in "verdict" before anything is written. Two batches of one performance cannot pass each other
-- here: both carry a row of it that begins with the same number, and the journal's key refuses the second.
--   $1..$12 as in append_journal.sql
--   $13..$16 seats: performance, seat, whether it is taken, who has it afterwards
--   $17..$19 orders that may have a seat now: performance, seat, order
--   $20..$35 orders
--   $36      coupons, a JSON array of arrays: coupon; the hold that it is reserved for now, its performance first; the
--            order of that hold that has it; whether it is used up, whether its campaign returns it; then its state, hold
--            and order afterwards, and until when it is valid at least
--   $37 $38  what has changed of performances since they were created: performance, body
--   $39      the names of buyers in each row, if it has any
--   $40      the references of the orders
--   $41 $42  reservations of access codes: id, and its tickets afterwards
WITH owned AS MATERIALIZED (
    SELECT o.bucket
    FROM UNNEST($1::int[], $2::bigint[]) AS claim (bucket, epoch)
    JOIN bucket_owner o ON o.bucket = claim.bucket AND o.epoch = claim.epoch AND o.incarnation = $12
    ORDER BY o.bucket
    FOR SHARE OF o
),
plan AS MATERIALIZED (
    SELECT *
    FROM UNNEST($13::text[], $14::int[], $15::bool[], $16::bigint[]) AS plan (performance_id, seat, takes, owner)
),
held AS MATERIALIZED (
    SELECT plan.performance_id, plan.seat, plan.takes, plan.owner, now.order_id,
        (now.performance_id, now.seat, now.order_id) IN (
            SELECT * FROM UNNEST($17::text[], $18::int[], $19::bigint[])
        ) AS yields
    FROM plan
    JOIN order_seat now ON now.performance_id = plan.performance_id AND now.seat = plan.seat
),
verdict AS MATERIALIZED (
    SELECT (SELECT count(*) FROM owned) = cardinality($1)
        AND (
            SELECT coalesce(bool_and(run.head = coalesce((
                SELECT j.sequence + j.entries - 1 FROM journal j
                WHERE j.performance_id = run.performance_id
                ORDER BY j.sequence DESC
                LIMIT 1
            ), 0)), true)
            FROM UNNEST($3::text[], $4::bigint[]) AS run (performance_id, head)
        )
        AND NOT EXISTS (SELECT FROM held WHERE takes AND NOT yields) AS is_good
),
freed AS (
    DELETE FROM order_seat s
    USING held
    WHERE (SELECT is_good FROM verdict)
        AND held.yields AND held.owner IS NULL
        AND s.performance_id = held.performance_id AND s.seat = held.seat
),
moved AS (
    UPDATE order_seat s
    SET order_id = held.owner
    FROM held
    WHERE (SELECT is_good FROM verdict)
        AND held.yields AND held.owner <> held.order_id
        AND s.performance_id = held.performance_id AND s.seat = held.seat
),
taken AS (
    INSERT INTO order_seat (performance_id, seat, order_id)
    SELECT plan.performance_id, plan.seat, plan.owner
    FROM plan
    WHERE (SELECT is_good FROM verdict)
        AND plan.owner IS NOT NULL
        AND (plan.performance_id, plan.seat) NOT IN (SELECT held.performance_id, held.seat FROM held)
),
put AS (
    INSERT INTO orders (performance_id, order_id, buyer_id, state, amount_minor, refunded_minor, currency, seats,
        payment_key, created_at_ms, updated_at_ms, sequence, hold_id, seats_left, decline_reason, details, reference)
    SELECT performance_id, order_id, buyer_id, state, amount_minor, refunded_minor, currency, seats::int[],
        payment_key, created_at_ms, updated_at_ms, sequence, hold_id, seats_left::int[], decline_reason,
        details::jsonb, reference
    FROM UNNEST($20::text[], $21::bigint[], $22::text[], $23::text[], $24::bigint[], $25::bigint[], $26::text[],
        $27::text[], $28::text[], $29::bigint[], $30::bigint[], $31::bigint[], $32::bigint[], $33::text[],
        $34::text[], $35::text[], $40::text[])
        AS sent (performance_id, order_id, buyer_id, state, amount_minor, refunded_minor, currency, seats,
            payment_key, created_at_ms, updated_at_ms, sequence, hold_id, seats_left, decline_reason, details, reference)
    WHERE (SELECT is_good FROM verdict)
    ON CONFLICT (performance_id, order_id) DO UPDATE SET
        buyer_id = excluded.buyer_id,
        state = excluded.state,
        amount_minor = excluded.amount_minor,
        refunded_minor = excluded.refunded_minor,
        currency = excluded.currency,
        seats = excluded.seats,
        payment_key = excluded.payment_key,
        updated_at_ms = excluded.updated_at_ms,
        sequence = excluded.sequence,
        hold_id = excluded.hold_id,
        seats_left = excluded.seats_left,
        decline_reason = excluded.decline_reason,
        details = excluded.details,
        reference = excluded.reference
),
changed AS (
    INSERT INTO performance_changes (performance_id, body)
    SELECT performance_id, body
    FROM UNNEST($37::text[], $38::bytea[]) AS sent (performance_id, body)
    WHERE (SELECT is_good FROM verdict)
    ON CONFLICT (performance_id) DO UPDATE SET body = excluded.body
),
-- A coupon that stands in another way than foreseen is left alone.
redeemed AS (
    UPDATE coupon c
    SET state = change.value ->> 6,
        reserved_performance = change.value ->> 7,
        reserved_hold = (change.value ->> 8)::bigint,
        reserved_at_ms = CASE WHEN change.value ->> 8 IS NULL THEN NULL ELSE c.reserved_at_ms END,
        order_performance = CASE WHEN change.value ->> 9 IS NULL THEN NULL ELSE change.value ->> 7 END,
        order_id = (change.value ->> 9)::bigint,
        expires_at_ms = greatest(c.expires_at_ms, (change.value ->> 10)::bigint)
    FROM json_array_elements($36::json) AS change (value)
    WHERE (SELECT is_good FROM verdict)
        AND c.coupon_id = (change.value ->> 0)::bigint
        AND c.order_id IS NOT DISTINCT FROM (change.value ->> 3)::bigint
        AND CASE WHEN c.order_id IS NULL
            THEN c.reserved_performance IS NOT DISTINCT FROM change.value ->> 1
                AND c.reserved_hold IS NOT DISTINCT FROM (change.value ->> 2)::bigint
            ELSE c.order_performance = change.value ->> 1
        END
        AND (c.state = 'REDEEMED') = (change.value ->> 4)::boolean
        AND c.returns_on_refund = (change.value ->> 5)::boolean
),
confirmed AS (
    UPDATE access_code_reservation r
    SET tickets = sent.tickets, pending_until_ms = NULL
    FROM UNNEST($41::bigint[], $42::bigint[]) AS sent (reservation_id, tickets)
    WHERE (SELECT is_good FROM verdict) AND r.reservation_id = sent.reservation_id AND sent.tickets > 0
),
ended AS (
    DELETE FROM access_code_reservation r
    USING UNNEST($41::bigint[], $42::bigint[]) AS sent (reservation_id, tickets)
    WHERE (SELECT is_good FROM verdict) AND r.reservation_id = sent.reservation_id AND sent.tickets = 0
),
named AS (
    INSERT INTO journal_names (performance_id, sequence, names)
    SELECT performance_id, sequence, names
    FROM UNNEST($5::text[], $6::bigint[], $39::bytea[]) AS sent (performance_id, sequence, names)
    WHERE names IS NOT NULL AND (SELECT is_good FROM verdict)
)
INSERT INTO journal (performance_id, sequence, epoch, at_ms, body, entries, checksum, kind, chain)
SELECT sent.*, '', sha256(coalesce((
        SELECT j.chain FROM journal j WHERE j.performance_id = sent.performance_id ORDER BY j.sequence DESC LIMIT 1
    ), '') || sent.checksum)
FROM UNNEST($5::text[], $6::bigint[], $7::bigint[], $8::bigint[], $9::bytea[], $10::bigint[], $11::bytea[])
    AS sent (performance_id, sequence, epoch, at_ms, body, entries, checksum)
WHERE (SELECT is_good FROM verdict)
