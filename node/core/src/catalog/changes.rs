//! What has changed of a performance since it was created, in its stored form. It is written with the entry of the journal that changes
//! it, for those who show the performance without its shard.

use earlybird_engine::{SalePause, State, Terms, TermsV4};
use serde::{Deserialize, Serialize};

use super::body::{BodyError, decode_body, decode_extended, encode_extended};

/// First byte of the stored form.
const VERSION: u8 = 2;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PerformanceChanges {
    /// The interruption of the sale, if it is paused.
    pub pause: Option<SalePause>,
    /// The terms; none while those of the creation hold.
    pub terms: Option<Terms>,
    /// Whether the performance is to be shown to nobody.
    pub is_deleted: bool,
}

/// The same in version 1, before prices of single seats.
#[derive(Deserialize)]
struct ChangesV1 {
    pause: Option<SalePause>,
    terms: Option<TermsV4>,
    is_deleted: bool,
}

impl PerformanceChanges {
    #[must_use]
    pub fn of_state(state: &State) -> Self {
        Self { pause: state.pause().cloned(), terms: state.terms().cloned(), is_deleted: state.is_deleted() }
    }

    /// The bytes to store.
    ///
    /// # Errors
    /// None that the engine's state can cause.
    pub fn encode(&self) -> Result<Vec<u8>, BodyError> {
        encode_extended(
            VERSION,
            self,
            self.terms.as_ref().and_then(|terms| terms.settings.extension.as_deref()),
        )
    }

    /// The changes that were stored as `bytes`.
    ///
    /// # Errors
    /// The bytes are not of a version that is known.
    pub(super) fn decode(bytes: &[u8]) -> Result<Self, BodyError> {
        if bytes.first() != Some(&1) {
            let (mut changes, extension): (Self, _) = decode_extended(VERSION, bytes)?;
            match &mut changes.terms {
                Some(terms) => terms.settings.extension = extension,
                None if extension.is_some() => {
                    return Err(BodyError::Contradiction("an extension without terms"));
                }
                None => {}
            }
            return Ok(changes);
        }
        let ChangesV1 { pause, terms, is_deleted } = decode_body(1, bytes)?;
        Ok(Self { pause, terms: terms.map(Into::into), is_deleted })
    }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{SeatIndex, SeatPrice};

    use super::*;

    /// Stored bytes: `A` costs 500 now, with a booking fee of 7.
    #[test]
    fn changes_of_version_1_are_read() {
        let phase = [1, 1, 0, 9, 1];
        let limits = [8, 8, 8, 10, 1, 20, 20, 40, 10, 60, 100, 1, 2, 3, 4, 5];
        let money = [1, 0xe8, 0x07, 0, 14, 3, b'K', b'R', b'W', 1, 0, 0, 0xe8, 0x07, 0, 0, 0, 0, 0];
        let bytes = [&[1, 0, 1, 1, 1, b'A', 0][..], &phase, &limits, &money, &[0]].concat();
        let mut changes = PerformanceChanges::decode(&bytes).expect("it was written once");
        assert_eq!(PerformanceChanges::decode(&changes.encode().unwrap()).unwrap(), changes);

        let terms = changes.terms.as_mut().expect("they have changed");
        assert_eq!((terms.revision, terms.settings.booking_fee_minor), (1, 7));
        terms.settings.seat_prices = vec![(SeatIndex(3), SeatPrice::Amount(400))];
        let newer = changes.encode().expect("it can be written");
        assert_eq!(newer[0], VERSION);
        assert_eq!(PerformanceChanges::decode(&newer).expect("it was just written"), changes);

        let settings = &mut changes.terms.as_mut().unwrap().settings;
        (settings.seat_prices, settings.extension) = (Vec::new(), Some(Box::default()));
        assert_eq!(PerformanceChanges::decode(&changes.encode().unwrap()).unwrap(), changes);
    }
}
