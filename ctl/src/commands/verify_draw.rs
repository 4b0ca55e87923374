//! `verify-draw`: checks the draw in a saved status of a waiting room, without a node or a network.

use std::path::Path;

use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use earlybird_draw::Shuffle;
use earlybird_draw::beacon::{Chain, check_key, verify_round};
use earlybird_proto::reflection::DESCRIPTORS;
use earlybird_proto::v1::{QueueDraw, WaitingRoomStatus};
use earlybird_text::file::read_text_file;
use prost_reflect::{DeserializeOptions, DynamicMessage};
use serde::Serialize;

use crate::cli::DrawCheck;
use crate::failure::Failure;
use crate::output::{Output, Shown};

/// A status with 100 dates is far smaller.
const FILE_BYTES_MAX: u64 = 16 << 20;

#[derive(Serialize)]
struct VerifiedDraw {
    waiting_room: String,
    count: u32,
    round: u64,
    round_time: String,
    announce_time: String,
    /// Whether `round_time` was computed from the beacon's known schedule, and not read from the file.
    round_time_checked: bool,
    numbers: Vec<DrawnNumber>,
}

#[derive(Serialize)]
struct DrawnNumber {
    arrival: u32,
    number: u32,
}

pub(super) fn verify_draw(output: Output, check: &DrawCheck) -> Result<(), Failure> {
    let key = choose_key(check.public_key.as_deref())?;
    let in_file = |fault: String| format!("{}: {fault}", check.file.display());
    let status = read_status(&check.file).map_err(in_file).map_err(Failure::Usage)?;
    output.print(&verify(status, &key, &check.arrival).map_err(in_file).map_err(Failure::Failed)?)
}

/// The key of `--public-key`, or else that of quicknet.
pub(super) fn choose_key(typed: Option<&str>) -> Result<Vec<u8>, Failure> {
    match typed {
        None => Ok(Chain::quicknet().public_key),
        Some(text) => parse_key(text).map_err(|fault| Failure::usage(format!("--public-key: {fault}"))),
    }
}

fn parse_key(text: &str) -> Result<Vec<u8>, String> {
    let key = HEX.decode(text.trim().as_bytes()).map_err(|_| "must be 192 hexadecimal digits")?;
    check_key(&key).map_err(|error| error.to_string())?;
    Ok(key)
}

fn read_status(file: &Path) -> Result<WaitingRoomStatus, String> {
    let text = read_text_file(file, FILE_BYTES_MAX).map_err(|error| error.to_string())?;
    let descriptor =
        DESCRIPTORS.get_message_by_name("earlybird.v1.WaitingRoomStatus").expect("the API defines it");
    // A later release may add fields.
    let options = DeserializeOptions::new().deny_unknown_fields(false);
    let message = DynamicMessage::deserialize_with_options(
        descriptor,
        &mut serde_json::Deserializer::from_str(&text),
        &options,
    );
    let message = message.map_err(|error| format!("not the status of a waiting room: {error}"))?;
    let status: WaitingRoomStatus = message.transcode_to().map_err(|error| error.to_string())?;
    if !status.name.starts_with("waitingRooms/") {
        return Err("not the status of a waiting room: it has no name such as waitingRooms/tour".to_owned());
    }
    Ok(status)
}

fn verify(status: WaitingRoomStatus, key: &[u8], arrivals: &[u32]) -> Result<VerifiedDraw, String> {
    let QueueDraw { count, announce_time, beacon, randomness } = status
        .draw
        .filter(|draw| !draw.randomness.is_empty())
        .ok_or("the status has no complete draw; save it again after the draw")?;
    let beacon = beacon.ok_or("the draw was local, so it cannot be verified")?;
    if beacon.public_key != key {
        return Err(
            "the draw used another beacon; if you trust that one, give its key with --public-key".to_owned()
        );
    }
    let genuine = verify_round(key, beacon.round, &beacon.signature).map_err(|error| error.to_string())?;
    if randomness != genuine {
        return Err("the randomness is not the SHA-256 of the beacon's signature".to_owned());
    }
    let (announce_time, round_time) =
        announce_time.zip(beacon.round_time).ok_or("the draw has no announce_time or round_time")?;
    let known = Chain::find_known(key);
    if known
        .as_ref()
        .is_some_and(|chain| i64::try_from(chain.time_of(beacon.round)) != Ok(round_time.seconds))
    {
        return Err(format!("quicknet did not publish round {} at {round_time}", beacon.round));
    }
    if round_time.seconds <= announce_time.seconds {
        return Err(format!("round {} was published before the draw was announced", beacon.round));
    }
    let shuffle = Shuffle::new(&status.name, count, &genuine);
    Ok(VerifiedDraw {
        waiting_room: status.name,
        count,
        round: beacon.round,
        round_time: round_time.to_string(),
        announce_time: announce_time.to_string(),
        round_time_checked: known.is_some(),
        numbers: arrivals
            .iter()
            .map(|&arrival| DrawnNumber { arrival, number: shuffle.number_of(arrival) })
            .collect(),
    })
}

impl Shown for VerifiedDraw {
    fn text(&self) -> String {
        let Self { waiting_room, count, round, round_time, announce_time, .. } = self;
        let source = if self.round_time_checked { "" } else { ", according to the file" };
        let mut text = format!(
            "The draw of {waiting_room} follows from round {round} of the beacon, whose signature is genuine.\n\
             Arrivals in the draw: {count}\n\
             Announced: {announce_time}, according to the file\n\
             Round published: {round_time}{source}\n\
             A status saved between those times must show the same count and round.\n"
        );
        for DrawnNumber { arrival, number } in &self.numbers {
            text.push_str(&format!("Arrival {arrival} has number {number}.\n"));
        }
        text
    }
}
