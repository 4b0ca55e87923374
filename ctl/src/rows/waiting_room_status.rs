//! The status of a waiting room. Its JSON is the whole message of the API, so that `verify-draw` can read it.

use earlybird_proto::reflection::DESCRIPTORS;
use earlybird_proto::v1::waiting_room_status::State;
use earlybird_proto::v1::{QueueDraw, WaitingRoomDate, WaitingRoomStatus};
use earlybird_tables::escape_controls;
use jiff::tz::TimeZone;
use prost_reflect::{DynamicMessage, SerializeOptions};
use serde::ser::Error as _;
use serde::{Serialize, Serializer};

use super::times::write_local;
use crate::names::{id_of, in_words, short};
use crate::output::{Row, Shown, table};

#[derive(Debug)]
pub(crate) struct RoomReport(pub(crate) WaitingRoomStatus);

impl Serialize for RoomReport {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let descriptor = DESCRIPTORS
            .get_message_by_name("earlybird.v1.WaitingRoomStatus")
            .ok_or_else(|| S::Error::custom("the API has no message WaitingRoomStatus"))?;
        let mut message = DynamicMessage::new(descriptor);
        message.transcode_from(&self.0).map_err(S::Error::custom)?;
        let options = SerializeOptions::new().use_proto_field_name(true).skip_default_fields(false);
        message.serialize_with_options(serializer, &options)
    }
}

impl Shown for RoomReport {
    fn text(&self) -> String {
        let status = &self.0;
        let WaitingRoomStatus { entered, called, admitted, calls_per_minute, admissions_per_minute, .. } =
            status;
        let waiting = entered.saturating_sub(*called);
        let zone = status.dates.first().map_or(TimeZone::UTC, read_zone);
        let state = in_words(status.state().as_str_name());
        let mut lines =
            vec![format!("{} ({}): {state}", id_of(&status.name), escape_controls(&status.display_name))];
        lines.extend(status.open_time.map(|time| format!("opens: {}", write_local(Some(time), &zone))));
        lines.push(match (&status.draw, status.draw_time) {
            (Some(draw), _) => format!("draw: {}", describe_draw(draw)),
            (None, None) => "draw: none; numbers follow the order of arrival".to_owned(),
            (None, _) if status.state() == State::Drawing => "draw: due, waiting for the beacon".to_owned(),
            (None, time) => format!("draw: at {}", write_local(time, &zone)),
        });
        lines.push(format!("entered: {entered}, called: {called}, waiting: {waiting}, admitted: {admitted}"));
        lines.push(format!("per minute: {calls_per_minute:.0} called, {admissions_per_minute:.0} admitted"));
        if waiting > 0 && *calls_per_minute > 0.0 {
            let minutes = (f64::from(waiting) / calls_per_minute).ceil();
            lines.push(format!("at this pace, the last number is called in {minutes} min"));
        }
        if (1..=*entered).contains(&status.unlikely_from) {
            lines.push(format!("numbers from {} on are unlikely to get a seat", status.unlikely_from));
        }
        lines.push(table(&status.dates, "no performance names this room"));
        lines.join("\n")
    }
}

/// The result of `draw-locally`.
#[derive(Debug, Serialize)]
pub(crate) struct CompletedDraw {
    count: u32,
    /// True if the beacon's round had arrived first.
    verifiable: bool,
    #[serde(skip)]
    description: String,
}

impl From<QueueDraw> for CompletedDraw {
    fn from(draw: QueueDraw) -> Self {
        Self { count: draw.count, verifiable: draw.beacon.is_some(), description: describe_draw(&draw) }
    }
}

impl Shown for CompletedDraw {
    fn text(&self) -> String {
        self.description.clone()
    }
}

fn describe_draw(draw: &QueueDraw) -> String {
    let source = match (&draw.beacon, draw.randomness.is_empty()) {
        (Some(beacon), true) => format!("waiting for round {} of the beacon", beacon.round),
        (Some(beacon), false) => format!("drawn by round {} of the beacon", beacon.round),
        (None, true) => "not drawn yet".to_owned(),
        (None, false) => "drawn locally, not verifiable".to_owned(),
    };
    format!("{source}; arrivals that take part: {}", draw.count)
}

fn read_zone(date: &WaitingRoomDate) -> TimeZone {
    TimeZone::get(&date.time_zone).unwrap_or(TimeZone::UTC)
}

impl Row for WaitingRoomDate {
    const HEADER: &'static [&'static str] =
        &["performance", "start", "state", " free", " held", " ready", " choosing"];

    fn cells(&self) -> Vec<String> {
        vec![
            short(&self.performance),
            write_local(self.start_time, &read_zone(self)),
            in_words(self.state().as_str_name()),
            self.categories.iter().map(|left| left.free).sum::<u32>().to_string(),
            self.categories.iter().map(|left| left.held).sum::<u32>().to_string(),
            self.ready.to_string(),
            self.choosing.to_string(),
        ]
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::BeaconRound;

    use super::*;

    #[test]
    fn overdue_draw_names_the_beacon() {
        let draw_time = Some(prost_types::Timestamp::default());
        let report =
            RoomReport(WaitingRoomStatus { state: State::Drawing.into(), draw_time, ..Default::default() });
        assert!(report.text().contains("waiting for the beacon"), "{}", report.text());
    }

    #[test]
    fn report_has_the_forecast_and_the_whole_draw() {
        let beacon = Some(BeaconRound { round: 7, signature: vec![1], ..Default::default() });
        let report = RoomReport(WaitingRoomStatus {
            name: "waitingRooms/carmen".into(),
            display_name: "Car\nmen".into(),
            state: State::Admitting.into(),
            draw: Some(QueueDraw { count: 900, beacon, randomness: vec![255], ..Default::default() }),
            entered: 1_000,
            called: 100,
            calls_per_minute: 200.0,
            unlikely_from: 700,
            ..Default::default()
        });
        let text = report.text();
        for part in ["carmen (Car\\nmen): admitting", "round 7", "waiting: 900", "in 5 min", "from 700 on"] {
            assert!(text.contains(part), "{part}: {text}");
        }
        let json = serde_json::to_value(&report).unwrap();
        assert_eq!([&json["draw"]["randomness"], &json["draw"]["beacon"]["signature"]], ["/w==", "AQ=="]);
        assert_eq!([&json["admitted"], &json["unlikely_from"]], [0, 700]);
    }
}
