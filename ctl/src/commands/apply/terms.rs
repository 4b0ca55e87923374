//! What a file makes of a performance.
//!
//! A node shows values that nobody has set: they come from others, and follow them when these change. Here they are left out. Sent back, they
//! would stay as they were, or not go with what the file changes.

use earlybird_proto::time::duration_ms;
use earlybird_proto::v1::refund_policy::Fee;
use earlybird_proto::v1::{
    HoldAck, Limits, Performance, RefundPolicy, RelativeTime, ReturnPolicy, SeatPrice,
};
use earlybird_text::names::find_name;
use jiff::civil::Time;
use prost_types::Duration;

use super::phase_rooms::assign_rooms;
use crate::failure::Failure;
use crate::sale_file::Section;

const TIME_OF_DAY: &str = "%H:%M";

/// The performance as it is, and as the file wants it.
pub(super) fn change_performance(
    section: &Section,
    venue: &str,
    present: Performance,
) -> Result<(Performance, Performance), Failure> {
    let shown_close = present.refund_policy.as_ref().and_then(|policy| policy.close_time);
    let mut before = present;
    if let Some(policy) = &mut before.refund_policy
        && policy.close_before_start.is_some()
    {
        policy.close_time = None;
    }
    leave_out_defaults(&mut before);
    let mut here = Performance { venue: venue.to_owned(), ..before.clone() };
    // There are two ways to say when refunds end: that of the file takes the place of the other.
    if let Some(policy) = &mut here.refund_policy {
        if section.is_complete("refund_policy") {
            // As a node shows a policy that states nothing.
            let (fee, time_zone) = (Some(Fee::FeeBasisPoints(0)), std::mem::take(&mut policy.time_zone));
            *policy = RefundPolicy { fee, time_zone, ..RefundPolicy::default() };
        }
        if section.has_field("refund_policy.close_time") {
            policy.close_before_start = None;
        }
        if section.has_field("refund_policy.close_before_start") {
            policy.close_time = None;
        }
    }
    let mut wanted = section.change(&here)?;
    assign_rooms(section, &mut wanted.phases);
    leave_out_defaults(&mut wanted);
    if let Some(policy) = &mut wanted.refund_policy
        && let Some(close) = &mut policy.close_before_start
    {
        if let Ok(time) = Time::strptime(TIME_OF_DAY, &close.time) {
            close.time = time.strftime(TIME_OF_DAY).to_string();
        }
        // A node accepts both ways if they agree, and keeps the day.
        let shown_day = before.refund_policy.as_ref().and_then(|shown| shown.close_before_start.as_ref());
        if policy.close_time == shown_close
            && shown_day == Some(&*close)
            && wanted.start_time == before.start_time
        {
            policy.close_time = None;
        }
    }
    Ok((before, wanted))
}

/// The file's relative times, and the stored ones of the fields that it leaves out.
pub(super) fn list_relative_times(section: &Section, wanted: &Performance) -> Vec<RelativeTime> {
    let mut paths = vec!["companion_release_time".to_owned()];
    let has_close = wanted.refund_policy.as_ref().is_some_and(|policy| policy.close_before_start.is_none());
    paths.extend(has_close.then(|| "refund_policy.close_time".to_owned()));
    for (list, count, end) in [
        ("phases", wanted.phases.len(), "close_time"),
        ("allotments", wanted.allotments.len(), "release_time"),
    ] {
        paths.extend(
            (0..count).flat_map(|index| ["open_time", end].map(|time| format!("{list}[{index}].{time}"))),
        );
    }
    let find_rule = |path: String| {
        if section.has_field(path.split('[').next()?) || section.is_complete(path.split('.').next()?) {
            section.read_relative_time(path, wanted.start_time?)
        } else {
            wanted.relative_times.iter().find(|stored| stored.field == path).cloned()
        }
    };
    paths.into_iter().filter_map(find_rule).collect()
}

/// Gives a refund policy that counts days the venue's time zone, as a node does. An update would otherwise send the former zone back.
pub(super) fn follow_venue_zone(
    section: &Section,
    before: &Performance,
    wanted: &mut Performance,
    zone: &str,
) {
    let (Some(shown), Some(policy)) = (&before.refund_policy, &mut wanted.refund_policy) else { return };
    let counts_days = !policy.steps.is_empty() || policy.close_before_start.is_some();
    let stated = section.read_text("refund_policy.time_zone").unwrap_or_default();
    if counts_days
        && section.has_field("refund_policy")
        && !shown.time_zone.is_empty()
        && !zone.is_empty()
        && (stated.is_empty() || stated.eq_ignore_ascii_case(zone))
    {
        let spelt = if shown.time_zone.eq_ignore_ascii_case(zone) { shown.time_zone.as_str() } else { zone };
        spelt.clone_into(&mut policy.time_zone);
    }
}

/// The wanted performance as a node would show it. This is only for comparing: the node's errors refer to the positions in the file's lists.
pub(super) fn to_stored_form(wanted: &Performance, before: &Performance) -> Performance {
    let mut stored = Performance { seat_prices: group_seat_prices(&wanted.seat_prices), ..wanted.clone() };
    if stored.hold_ack == i32::from(HoldAck::Unspecified) && before.hold_ack() == HoldAck::Durable {
        stored.hold_ack = before.hold_ack;
    }
    let has_no_effect = |policy: ReturnPolicy| {
        let drop_zero = |span: Option<Duration>| span.filter(|span| *span != Duration::default());
        let (rest_min, rest_max) = (drop_zero(policy.rest_min), drop_zero(policy.rest_max));
        ReturnPolicy { rest_min, rest_max, ..policy } == ReturnPolicy::default()
    };
    if before.return_policy.is_none() && stored.return_policy.is_some_and(has_no_effect) {
        stored.return_policy = None;
    }
    let transfers = stored.transfer_policy.as_mut().map(|policy| &mut policy.close_before_start);
    for span in transfers
        .into_iter()
        .chain(stored.resale_policy.as_mut().map(|policy| &mut policy.close_before_start))
    {
        span.take_if(|span| *span == Duration::default());
    }
    spell_tax_rates(&mut stored);
    stored
}

/// A node shows each field that names a tax rate as `tax_rates` spells it.
fn spell_tax_rates(performance: &mut Performance) {
    let Performance { tax_rates, default_tax_rate, fee_tax_rate, ticket_types, .. } = performance;
    let names: Vec<&str> = tax_rates.iter().map(|rate| rate.name.as_str()).collect();
    for named in
        ticket_types.iter_mut().map(|known| &mut known.tax_rate).chain([default_tax_rate, fee_tax_rate])
    {
        if let Some(index) = find_name(&names, named) {
            names[index].clone_into(named);
        }
    }
}

/// One item for each price, in the order of their first seats.
fn group_seat_prices(stated: &[SeatPrice]) -> Vec<SeatPrice> {
    let mut grouped: Vec<SeatPrice> = Vec::new();
    for own in stated {
        match grouped.iter_mut().find(|group| group.price == own.price) {
            Some(group) => group.seats.extend(&own.seats),
            None => grouped.push(own.clone()),
        }
    }
    grouped.iter_mut().for_each(|group| group.seats.sort_unstable());
    grouped.sort_by_key(|group| group.seats.first().copied());
    grouped
}

fn leave_out_defaults(performance: &mut Performance) {
    let start_time = performance.start_time;
    if let Some(policy) = &mut performance.refund_policy
        && policy.close_before_start.is_none()
        && policy.close_time == start_time
    {
        policy.close_time = None;
    }
    // A node keeps the time zone only for a policy that counts days.
    if let Some(policy) = &mut performance.refund_policy
        && policy.steps.is_empty()
        && policy.close_before_start.is_none()
    {
        policy.time_zone.clear();
    }
    if let Some(limits) = &mut performance.limits {
        leave_out_default_limits(limits);
    }
}

/// The defaults are those that the API describes. A test with a real node, in `ctl_sale.rs`, keeps them the same as the engine's.
fn leave_out_default_limits(limits: &mut Limits) {
    let hold_ttl_ms = span_ms(limits.hold_ttl).unwrap_or(600_000);
    let offer_ttl_ms = span_ms(limits.offer_ttl).unwrap_or(hold_ttl_ms);
    let usual_total_ms = hold_ttl_ms.saturating_mul(2).max(offer_ttl_ms);
    let total_ms = span_ms(limits.hold_total_max).unwrap_or(usual_total_ms);
    let seats = limits.seats_per_buyer_max.unwrap_or(8).max(8);
    let seat_time_ms = total_ms.max(1_200_000).saturating_mul(i64::from(seats) * 6);

    let leave_out = |span: &mut Option<Duration>, usual_ms| {
        *span = span.filter(|span| span_ms(Some(*span)) != Some(usual_ms));
    };
    leave_out(&mut limits.offer_ttl, hold_ttl_ms);
    leave_out(&mut limits.hold_total_max, usual_total_ms);
    leave_out(&mut limits.unpaid_seat_time_per_day_max, seat_time_ms);
    let leave_out = |number: &mut Option<u32>, usual| *number = number.filter(|number| *number != usual);
    leave_out(&mut limits.unpaid_holds_per_day_max, seats.saturating_mul(12));
    leave_out(&mut limits.commands_per_minute_max, seats.saturating_mul(15));
}

fn span_ms(span: Option<Duration>) -> Option<i64> {
    span.as_ref().map(duration_ms)
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::{CloseBeforeStart, SalePhase};
    use prost_types::Timestamp;

    use super::*;
    use crate::sale_file::SaleFile;

    /// What a file with this line changes, by its fields, and what it wants.
    fn apply(line: &str, present: Performance) -> (Vec<String>, Performance) {
        let venue = "[venue]\nid = \"hall\"\ntime_zone = \"Asia/Seoul\"\n";
        let text = format!("{venue}[[performances]]\nid = \"carmen\"\n{line}\n");
        let file = SaleFile::parse("carmen.toml", &text).expect("a good file");
        let section = &file.performances[0];
        let present = Performance { venue: "venues/hall".into(), ..present };
        let (before, wanted) = change_performance(section, "venues/hall", present).expect("a performance");
        let changes = section.compare(&before, &wanted).expect("both are performances");
        (changes.into_iter().map(|change| change.field).collect(), wanted)
    }

    #[test]
    fn room_of_a_phase_overrides_that_of_its_performance() {
        let phase = SalePhase { waiting_room: "waitingRooms/old".into(), ..SalePhase::default() };
        let phases = "phases = [{ waiting_room = 'waitingRooms/fans' }, { waiting_room = '' }, {}]";
        for (lines, expected) in [
            ("", &["waitingRooms/old"][..]),
            ("waiting_room = ''", &[""]),
            ("waiting_room = ' all '", &["waitingRooms/all"]),
            (phases, &["waitingRooms/fans", "", ""]),
            (&format!("{phases}\nwaiting_room = 'all'"), &["waitingRooms/fans", "", "waitingRooms/all"]),
        ] {
            let (_, wanted) =
                apply(lines, Performance { phases: vec![phase.clone()], ..Performance::default() });
            let rooms: Vec<String> = wanted.phases.into_iter().map(|phase| phase.waiting_room).collect();
            assert_eq!(rooms, expected, "{lines}");
        }
    }

    fn span(seconds: i64) -> Option<Duration> {
        Some(Duration { seconds, nanos: 0 })
    }

    /// As a node shows them whom nobody has told any.
    fn usual_limits() -> Limits {
        Limits {
            seats_per_buyer_max: Some(8),
            hold_ttl: span(600),
            offer_ttl: span(600),
            hold_total_max: span(1_200),
            unpaid_holds_per_day_max: Some(96),
            unpaid_seat_time_per_day_max: span(57_600),
            commands_per_minute_max: Some(120),
            ..Limits::default()
        }
    }

    #[test]
    fn limits_that_nobody_has_set_follow_the_others() {
        let apply = |line: &str, limits| {
            let (changed, wanted) =
                apply(line, Performance { limits: Some(limits), ..Performance::default() });
            (changed, wanted.limits.expect("they are set"))
        };
        let (changed, wanted) = apply("limits = { hold_ttl = \"30m\" }", usual_limits());
        assert_eq!(changed, ["limits.hold_ttl"]);
        let expected = Limits { seats_per_buyer_max: Some(8), hold_ttl: span(1_800), ..Limits::default() };
        assert_eq!(wanted, expected);

        // Somebody has set this one.
        let limits = Limits { hold_total_max: span(7_200), ..usual_limits() };
        let (_, wanted) = apply("limits = { hold_ttl = \"30m\" }", limits);
        assert_eq!(wanted.hold_total_max, span(7_200));
        let (changed, _) = apply("limits = { hold_ttl = \"10m\", hold_total_max = \"20m\" }", usual_limits());
        assert_eq!(changed, [""; 0], "the file says what is so by itself");
    }

    #[test]
    fn refunds_end_as_the_file_says() {
        let time = |seconds| Some(Timestamp { seconds, nanos: 0 });
        let day = Some(CloseBeforeStart { days: 1, time: "17:00".into() });
        let by_day = "close_before_start = { days = 1, time = \"17:00\" }";
        let by_time = "close_time = 2027-01-15T17:00:00+09:00";
        let of_both = format!("{by_day}, {by_time}");
        let given = time(1_800_000_000);
        for (shown, line, expected) in [
            // The node has told the time by the day.
            ((given, day.clone()), by_day, (None, day.clone())),
            ((given, day.clone()), by_time, (given, None)),
            ((given, None), by_day, (None, day.clone())),
            ((given, day.clone()), "fee_basis_points = 1", (None, day.clone())),
            // It refuses this one.
            ((None, None), &of_both, (given, day)),
        ] {
            let (close_time, close_before_start) = shown;
            let policy = RefundPolicy { close_time, close_before_start, ..RefundPolicy::default() };
            let present = Performance { refund_policy: Some(policy), ..Performance::default() };
            let (_, wanted) = apply(&format!("refund_policy = {{ {line} }}"), present);
            let policy = wanted.refund_policy.expect("it is set");
            assert_eq!((policy.close_time, policy.close_before_start), expected, "{line}");
        }
    }
}
