//! Checks the scans of a `CheckIn` request.

use earlybird_core::tickets::{KeyRing, PerformanceHash};
use earlybird_engine::{Direction, Reading, RequestId, SCANS_PER_BATCH_MAX, ScanInput, SeatIndex, Verdict};
use earlybird_proto::v1::{self, scan};

use super::time::parse_time;
use super::validate::parse_request_id;
use crate::api::errors::Problem;

const CODE_BYTES_MAX: usize = 4_096;

/// A scan with valid fields, whose code is not verified yet.
pub(crate) struct UnverifiedScan {
    /// With a code, its reading is [`Reading::NotATicket`].
    input: ScanInput,
    code: Option<String>,
}

impl UnverifiedScan {
    pub(crate) fn id(&self) -> RequestId {
        self.input.id
    }

    pub(crate) fn is_by_hand(&self) -> bool {
        self.code.is_none()
    }

    /// Takes tens of microseconds for a text with the form of a code.
    pub(crate) fn verify(&self, keys: &KeyRing, performance: PerformanceHash) -> ScanInput {
        let reading = match self.code.as_deref().and_then(|code| keys.verify(strip_scanner_prefix(code))) {
            Some(claims) if claims.performance != performance => Reading::OtherPerformance,
            Some(claims) => Reading::Code { seat: claims.seat, issued_at: claims.issued_at },
            None => self.input.reading,
        };
        ScanInput { reading, ..self.input }
    }
}

/// # Errors
/// `INVALID_FIELD` for the first field that is wrong.
pub(crate) fn check_scans(scans: Vec<v1::Scan>) -> Result<Vec<UnverifiedScan>, Problem> {
    if !(1..=SCANS_PER_BATCH_MAX).contains(&scans.len()) {
        return Err(Problem::invalid_field("scans", format!("must have 1 to {SCANS_PER_BATCH_MAX} scans")));
    }
    let check =
        |(index, scan)| check_scan(scan).map_err(|problem| problem.inside_message(format!("scans[{index}]")));
    scans.into_iter().enumerate().map(check).collect()
}

/// # Errors
/// `INVALID_FIELD` for `field` unless the text is a UUID with hyphens, and not all zeros.
pub(crate) fn check_scan_id(field: &'static str, text: &str) -> Result<RequestId, Problem> {
    parse_request_id(text.as_bytes()).ok_or_else(|| {
        Problem::invalid_field(field, "must be a UUID such as 6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55")
    })
}

/// Neither the scanned text nor the scanner's clock can make an upload fail: the scanner would repeat it for ever.
fn check_scan(scan: v1::Scan) -> Result<UnverifiedScan, Problem> {
    let id = check_scan_id("id", &scan.id)?;
    let direction = match scan::Direction::try_from(scan.direction) {
        Ok(scan::Direction::Unspecified | scan::Direction::Entry) => Direction::Entry,
        Ok(scan::Direction::Exit) => Direction::Exit,
        Err(_) => return Err(Problem::invalid_field("direction", "must be ENTRY or EXIT")),
    };
    let offline_verdict = scan::Verdict::try_from(scan.offline_verdict)
        .map(parse_verdict)
        .map_err(|_| Problem::invalid_field("offline_verdict", "is not a verdict"))?;
    let (reading, code) = match scan.ticket {
        Some(scan::Ticket::Code(code)) if code.len() > CODE_BYTES_MAX && offline_verdict.is_none() => {
            return Err(Problem::invalid_field("code", format!("must have at most {CODE_BYTES_MAX} bytes")));
        }
        Some(scan::Ticket::Code(code)) => (Reading::NotATicket, Some(code)),
        Some(scan::Ticket::Seat(seat)) => (Reading::ByHand { seat: SeatIndex(seat) }, None),
        None => return Err(Problem::invalid_field("code", "either code or seat is required")),
    };
    let scanned_at = scan.scan_time.and_then(|time| parse_time(&time).ok());
    Ok(UnverifiedScan { input: ScanInput { id, reading, direction, scanned_at, offline_verdict }, code })
}

/// Removes what hardware scanners put before a code: punctuation, control characters and an ISO/IEC 15424 symbology identifier.
fn strip_scanner_prefix(text: &str) -> &str {
    let code = text.trim_start_matches(|character: char| !character.is_ascii_alphanumeric());
    let has_identifier =
        text[..text.len() - code.len()].ends_with(']') && matches!(code.as_bytes(), [_, b'0'..=b'9', ..]);
    let code = if has_identifier { &code[2..] } else { code };
    code.trim_start_matches(|character: char| !character.is_ascii_alphanumeric())
}

fn parse_verdict(verdict: scan::Verdict) -> Option<Verdict> {
    Some(match verdict {
        scan::Verdict::Unspecified => return None,
        scan::Verdict::Valid => Verdict::Valid,
        scan::Verdict::AlreadyInside => Verdict::AlreadyInside,
        scan::Verdict::NotInside => Verdict::NotInside,
        scan::Verdict::Void => Verdict::Void,
        scan::Verdict::OtherPerformance => Verdict::OtherPerformance,
        scan::Verdict::OtherZone => Verdict::OtherZone,
        scan::Verdict::NotATicket => Verdict::NotATicket,
    })
}
