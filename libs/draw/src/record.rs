//! Writes the published record of a ballot, which `docs/api/ballot-record.md` specifies.

use std::fmt::{Display, Write as _};

use data_encoding::HEXLOWER;
use ring::digest::{Context, SHA256};

use crate::Randomness;
use crate::ballot::Application;

pub(crate) const FIRST_LINE: &str = "earlybird ballot 1";

/// The rules at the start of a record.
#[derive(Clone, Debug, Default)]
pub struct RecordRules<'r> {
    pub ballot: &'r str,
    pub allotment: &'r str,
    pub close_time: String,
    pub grades: &'r [String],
    pub seats_max: u32,
    pub choices_max: u32,
    pub rounds: u32,
    /// The performance and the category of each option.
    pub options: Vec<(&'r str, &'r str)>,
}

/// The announced round of a beacon.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordBeacon {
    pub public_key: Vec<u8>,
    pub round: u64,
    /// In Unix seconds.
    pub time_s: u64,
}

/// Lines of a record.
#[derive(Clone, Debug, Default)]
pub struct RecordText(pub String);

/// The digest of one part of a record, which grows with its lines.
#[derive(Clone)]
pub struct PartDigest(Context);

impl RecordText {
    fn add_line(&mut self, line: std::fmt::Arguments<'_>) {
        writeln!(self.0, "{line}").expect("a string takes any text");
    }

    fn add_numbers(&mut self, start: impl Display, numbers: &[impl Display]) {
        write!(self.0, "{start}").expect("a string takes any text");
        numbers.iter().for_each(|number| write!(self.0, " {number}").expect("a string takes any text"));
        self.0.push('\n');
    }

    /// `supply` is that of the first round.
    pub fn add_rules(&mut self, rules: &RecordRules<'_>, supply: &[u32]) {
        let RecordRules { ballot, allotment, close_time, seats_max, choices_max, rounds, .. } = rules;
        let in_one_line = |name: &str| name.replace(char::is_control, " ");
        self.add_line(format_args!("{FIRST_LINE}\nballot {ballot}\nallotment {}", in_one_line(allotment)));
        self.add_line(format_args!(
            "close_time {close_time}\nseats_max {seats_max}\nchoices_max {choices_max}\nrounds {rounds}"
        ));
        rules.grades.iter().for_each(|grade| self.add_line(format_args!("grade {}", in_one_line(grade))));
        for (number, (performance, category)) in rules.options.iter().enumerate() {
            self.add_line(format_args!("option {number} {performance} {}", in_one_line(category)));
        }
        self.add_numbers("supply", supply);
    }

    pub fn add_application(&mut self, application: &Application) {
        self.add_numbers(
            format_args!("application {} {}", application.receipt, application.seats),
            application.choices(),
        );
    }

    /// None for a local draw.
    pub fn add_beacon(&mut self, beacon: Option<&RecordBeacon>) {
        match beacon {
            Some(RecordBeacon { public_key, round, time_s }) => {
                self.add_line(format_args!("beacon {} {round} {time_s}", HEXLOWER.encode(public_key)));
            }
            None => self.add_line(format_args!("beacon none")),
        }
    }

    /// `signature` is empty for a local draw.
    pub fn add_first_round(&mut self, randomness: &Randomness, signature: &[u8]) {
        if !signature.is_empty() {
            self.add_line(format_args!("signature {}", HEXLOWER.encode(signature)));
        }
        self.add_line(format_args!("randomness {}\nround 1", HEXLOWER.encode(randomness)));
    }

    pub fn add_later_round(&mut self, round: usize, supply: &[u32], cancelled: &[u16]) {
        self.add_numbers("supply", supply);
        self.add_numbers("cancelled", cancelled);
        self.add_line(format_args!("round {round}"));
    }

    pub fn add_win(&mut self, receipt: u64, option: u16) {
        self.add_line(format_args!("won {receipt} {option}"));
    }

    /// Ends a part. The line is also the first of the next part.
    pub fn add_digest(&mut self, digest: &[u8]) {
        self.add_line(format_args!("digest {}", HEXLOWER.encode(digest)));
    }
}

impl Default for PartDigest {
    fn default() -> Self {
        Self(Context::new(&SHA256))
    }
}

impl PartDigest {
    pub fn add_text(&mut self, text: &str) {
        self.0.update(text.as_bytes());
    }

    pub fn finish(self) -> [u8; 32] {
        self.0.finish().as_ref().try_into().expect("SHA-256 has 32 bytes")
    }
}
