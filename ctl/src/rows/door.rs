//! The status of a door, and its scanners.

use std::time::Duration;

use earlybird_proto::v1::{DoorStatus, Scanner};
use jiff::tz::TimeZone;
use prost_types::Timestamp;
use serde::Serialize;

use super::times::{write_local, write_utc};
use crate::output::{Row, Shown, table};

#[derive(Debug, Serialize)]
pub(crate) struct DoorSummary {
    tickets: u32,
    inside: u32,
    exited: u32,
    scans: u32,
    conflicts: u32,
    people_inside: u32,
    scanners: Vec<ScannerLine>,
}

impl DoorSummary {
    pub(crate) fn new(status: DoorStatus, zone: &TimeZone) -> Self {
        let DoorStatus { tickets, inside, exited, scans, conflicts, people_inside, scanners, server_time } =
            status;
        let scanners =
            scanners.into_iter().map(|scanner| ScannerLine::new(scanner, server_time, zone)).collect();
        Self { tickets, inside, exited, scans, conflicts, people_inside, scanners }
    }
}

impl Shown for DoorSummary {
    fn text(&self) -> String {
        let Self { tickets, inside, exited, scans, conflicts, people_inside, scanners } = self;
        let expected = tickets.saturating_sub(inside + exited);
        format!(
            "tickets: {tickets}, inside: {inside}, exited: {exited}, not entered: {expected}\n\
             scans: {scans}, conflicts: {conflicts}\n\
             people inside, with or without a valid ticket: {people_inside}\n{}",
            table(scanners, "no scanners; `earlybirdctl door pair` adds one")
        )
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct ScannerLine {
    number: u32,
    display_name: String,
    /// Empty for all.
    zones: Vec<String>,
    online_only: bool,
    /// `ACTIVE`, `EXPIRED` or `REVOKED`.
    state: &'static str,
    scans: u32,
    contact_time: String,
    expire_time: String,
    #[serde(skip)]
    last_contact: String,
    #[serde(skip)]
    local_expiry: String,
}

impl ScannerLine {
    /// `now` is the node's time, because this machine's clock may differ.
    pub(crate) fn new(scanner: Scanner, now: Option<Timestamp>, zone: &TimeZone) -> Self {
        let age_seconds = |time: Option<Timestamp>| Some(now?.seconds - time?.seconds);
        let state = match age_seconds(scanner.expire_time) {
            _ if scanner.revoked => "REVOKED",
            Some(0..) => "EXPIRED",
            _ => "ACTIVE",
        };
        let last_contact = match age_seconds(scanner.contact_time) {
            None => "none".to_owned(),
            Some(..=0) => "now".to_owned(),
            Some(age) => {
                format!("{} ago", humantime::format_duration(Duration::from_secs(age.unsigned_abs())))
            }
        };
        Self {
            number: scanner.number,
            display_name: scanner.display_name,
            zones: scanner.zones,
            online_only: scanner.online_only,
            state,
            scans: scanner.scans,
            contact_time: write_utc(scanner.contact_time),
            expire_time: write_utc(scanner.expire_time),
            last_contact,
            local_expiry: write_local(scanner.expire_time, zone),
        }
    }
}

impl Row for ScannerLine {
    const HEADER: &'static [&'static str] =
        &[" scanner", "name", "zones", "offline", "state", " scans", "last contact", "expires"];

    fn cells(&self) -> Vec<String> {
        vec![
            self.number.to_string(),
            self.display_name.clone(),
            if self.zones.is_empty() { "all".to_owned() } else { self.zones.join(", ") },
            if self.online_only { "forbidden" } else { "allowed" }.to_owned(),
            self.state.to_lowercase(),
            self.scans.to_string(),
            self.last_contact.clone(),
            self.local_expiry.clone(),
        ]
    }
}

/// A new scanner, with the token that the node shows only once.
#[derive(Debug, Serialize)]
pub(crate) struct PairedScanner {
    number: u32,
    display_name: String,
    expire_time: String,
    token: String,
    /// Empty if the node has no browser port.
    pairing_link: String,
}

impl From<Scanner> for PairedScanner {
    fn from(Scanner { number, display_name, expire_time, token, pairing_link, .. }: Scanner) -> Self {
        Self { number, display_name, expire_time: write_utc(expire_time), token, pairing_link }
    }
}

impl Shown for PairedScanner {
    /// Nothing else, so that a pipe can draw it as a QR code.
    fn text(&self) -> String {
        if self.pairing_link.is_empty() { &self.token } else { &self.pairing_link }.clone()
    }
}

/// The scanners of one device on several dates.
#[derive(Debug, Serialize)]
pub(crate) struct PairedShow {
    /// It pairs all of them. Empty if the node has no browser port.
    pairing_link: String,
    scanners: Vec<PairedDate>,
}

#[derive(Debug, Serialize)]
struct PairedDate {
    performance: String,
    #[serde(flatten)]
    scanner: PairedScanner,
}

impl PairedShow {
    /// Takes each scanner with the id of its performance.
    pub(crate) fn new(scanners: Vec<(String, Scanner)>) -> Self {
        let links: Vec<_> = scanners.iter().filter_map(|(_, it)| it.pairing_link.split_once('#')).collect();
        let fragments: Vec<&str> = links.iter().map(|(_, fragment)| *fragment).collect();
        let pairing_link =
            links.first().map(|(page, _)| format!("{page}#{}", fragments.join("&"))).unwrap_or_default();
        let to_date =
            |(performance, scanner): (String, Scanner)| PairedDate { performance, scanner: scanner.into() };
        Self { pairing_link, scanners: scanners.into_iter().map(to_date).collect() }
    }
}

impl Shown for PairedShow {
    fn text(&self) -> String {
        if !self.pairing_link.is_empty() {
            return self.pairing_link.clone();
        }
        let tokens = self.scanners.iter().map(|date| format!("{} {}", date.performance, date.scanner.token));
        tokens.collect::<Vec<_>>().join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn state_and_last_contact_follow_the_clock_of_the_node() {
        let time = |seconds| Some(Timestamp { seconds, nanos: 0 });
        for (contact_time, expire_time, revoked, state, contact) in [
            (None, time(1_001), false, "active", "none"),
            (time(1_001), time(1_000), false, "expired", "now"),
            (time(875), time(1_000), true, "revoked", "2m 5s ago"),
        ] {
            let scanner = Scanner { contact_time, expire_time, revoked, ..Default::default() };
            let cells = ScannerLine::new(scanner, time(1_000), &TimeZone::UTC).cells();
            assert_eq!([&cells[4], &cells[6]], [state, contact]);
        }
    }
}
