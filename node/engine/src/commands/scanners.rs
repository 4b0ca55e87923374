//! Create and revoke scanners.

use crate::event::Events;
use crate::{Event, LimitKind, Millis, Rejection, SCANNERS_MAX, Scanner, State, Timestamp, ZoneIndex};

/// A request for a scanner.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewScanner {
    pub display_name: Box<str>,
    /// The names of its zones; empty for all.
    pub zones: Vec<String>,
    pub is_online_only: bool,
    /// The life of its token.
    pub ttl: Millis,
}

pub(super) fn create(state: &State, now: Timestamp, new: &NewScanner) -> Result<Events, Rejection> {
    let find_zone = |name: &String| {
        let index = earlybird_text::names::find_name(&state.layout.zones, name);
        let index = index.and_then(|index| u16::try_from(index).ok());
        index.map(ZoneIndex).ok_or_else(|| Rejection::ZoneNotFound(name.as_str().into()))
    };
    let mut zones = new.zones.iter().map(find_zone).collect::<Result<Vec<_>, _>>()?;
    zones.sort_unstable();
    zones.dedup();
    if state.scanners().len() >= SCANNERS_MAX {
        return Err(Rejection::LimitReached { limit: LimitKind::Scanners, max: SCANNERS_MAX as u64 });
    }
    let scanner = Scanner {
        number: state.scanners().len() as u32 + 1,
        display_name: new.display_name.clone(),
        zones: zones.into(),
        is_online_only: new.is_online_only,
        created_at: now,
        expires_at: now.plus(new.ttl),
        is_revoked: false,
        scans: 0,
        extension: None,
    };
    Ok([Event::ScannerCreated { scanner: Box::new(scanner) }].into())
}

/// Gives no event if the scanner is revoked already.
pub(super) fn revoke(state: &State, number: u32) -> Result<Events, Rejection> {
    let scanner = state.scanner(number).ok_or(Rejection::ScannerNotFound)?;
    Ok(if scanner.is_revoked { Events::new() } else { [Event::ScannerRevoked { number }].into() })
}
