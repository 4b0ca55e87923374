//! The settings that a performance was created with, in their stored form.

use earlybird_engine::{Settings, SettingsV4, TermsExtension, Timestamp};
use earlybird_plans::SeatingHints;
use prost::Message;
use serde::{Deserialize, Serialize};

use super::body::{BodyError, decode_body, decode_extended, encode_extended};
use super::spec_v1::SettingsV1;
use super::spec_v2::SettingsV2;

/// First byte of a stored performance. Older versions can still be read.
const VERSION: u8 = 4;

/// A performance as it was created. It never changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PerformanceSpec {
    /// Name for people.
    pub display_name: Box<str>,
    pub start_time: Option<Timestamp>,
    /// Names of the venue's categories, in the order of the prices, so that showing a price needs no layout.
    pub categories: Vec<Box<str>>,
    pub settings: Settings,
    /// Whether holds are acknowledged from memory.
    pub hold_ack_memory: bool,
    /// In seats.
    pub capacity: u32,
    pub created_at: Timestamp,
    /// The venue's front and wheelchair categories at the creation, if they differed from those of its import.
    #[serde(skip)]
    pub hints: Option<SeatingHints>,
}

/// Fields of a performance that format 8 does not have.
#[derive(Clone, PartialEq, Message)]
struct SpecExtension {
    #[prost(message, optional, boxed, tag = "1")]
    terms: Option<Box<TermsExtension>>,
    #[prost(message, optional, tag = "2")]
    hints: Option<SeatingHints>,
}

/// The same in an older version, which had other settings.
#[derive(Deserialize)]
struct OldSpec<S> {
    display_name: Box<str>,
    start_time: Option<Timestamp>,
    categories: Vec<Box<str>>,
    settings: S,
    hold_ack_memory: bool,
    capacity: u32,
    created_at: Timestamp,
}

impl PerformanceSpec {
    /// The bytes to store.
    ///
    /// # Errors
    /// None that a checked performance can cause.
    pub fn encode(&self) -> Result<Vec<u8>, BodyError> {
        let extension = SpecExtension { terms: self.settings.extension.clone(), hints: self.hints.clone() };
        encode_extended(VERSION, self, Some(&extension))
    }

    /// The performance that was stored as `bytes`.
    ///
    /// # Errors
    /// The bytes are not a performance of a version that is known.
    pub fn decode(bytes: &[u8]) -> Result<Self, BodyError> {
        let mut spec: Self = match bytes.first() {
            Some(1) => decode_body::<OldSpec<SettingsV1>>(1, bytes)?.into(),
            Some(2) => decode_body::<OldSpec<SettingsV2>>(2, bytes)?.into(),
            Some(3) => decode_body::<OldSpec<SettingsV4>>(3, bytes)?.into(),
            _ => {
                let (mut spec, extension): (Self, _) = decode_extended(VERSION, bytes)?;
                let SpecExtension { terms, hints } = *extension.unwrap_or_default();
                (spec.settings.extension, spec.hints) = (terms, hints);
                spec
            }
        };
        // Older releases stored no end of refunds where none was named.
        let refunds = &mut spec.settings.refunds;
        refunds.closes_at = refunds.closes_at.or(spec.start_time);
        Ok(spec)
    }
}

impl<S: Into<Settings>> From<OldSpec<S>> for PerformanceSpec {
    fn from(old: OldSpec<S>) -> Self {
        Self {
            display_name: old.display_name,
            start_time: old.start_time,
            categories: old.categories,
            settings: old.settings.into(),
            hold_ack_memory: old.hold_ack_memory,
            capacity: old.capacity,
            created_at: old.created_at,
            hints: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{SeatIndex, SeatPrice};

    use super::*;
    use crate::catalog::body::encode_body;

    /// Stored bytes: the performance `A` of category `S` at 500, with a booking fee of 7.
    #[test]
    fn performances_of_version_3_are_read() {
        let phase = [1, 1, 0, 9, 1];
        let limits = [8, 8, 8, 10, 1, 20, 20, 40, 10, 60, 100, 1, 2, 3, 4, 5];
        let money = [1, 0xe8, 0x07, 0, 14, 3, b'K', b'R', b'W', 1, 1, 50, 0, 0xe8, 0x07, 0, 0, 0, 0, 0];
        let bytes = [&[3, 1, b'A', 0, 1, 1, b'S'][..], &phase, &limits, &money, &[0, 42, 7]].concat();
        let mut spec = PerformanceSpec::decode(&bytes).expect("it was written once");
        assert_eq!((spec.settings.booking_fee_minor, spec.capacity), (7, 42));
        assert_eq!(PerformanceSpec::decode(&spec.encode().unwrap()).unwrap(), spec);

        spec.settings.seat_prices = vec![(SeatIndex(3), SeatPrice::Amount(400))];
        let newer = spec.encode().expect("it can be written");
        assert_eq!(newer[0], VERSION);
        assert_eq!(PerformanceSpec::decode(&newer).expect("it was just written"), spec);
        let without_extension = encode_body(VERSION, &spec).expect("it can be written");
        assert_eq!(
            PerformanceSpec::decode(&without_extension).expect("formats 5 to 11 have such rows"),
            spec
        );

        spec.settings.extension = Some(Box::default());
        assert_eq!(PerformanceSpec::decode(&spec.encode().unwrap()).unwrap(), spec);
    }
}
