//! `CreateScanner` adds a scanner, and returns it with its token.

use earlybird_core::tickets::ScannerClaims;
use earlybird_engine::{NewScanner, Scanner};

use super::*;
use crate::api::response::wire_scanner;
use crate::api::wire::time::parse_span;

const TTL_MAX: Millis = Millis(31 * 24 * 3_600_000);
const ZONES_MAX: usize = 1_000;

/// A request, with the limits that follow from its performance and its caller. They are no part of its fingerprint.
pub(in crate::api) struct ScannerPairing {
    pub(in crate::api) request: v1::CreateScannerRequest,
    pub(in crate::api) ttl_default: Millis,
    pub(in crate::api) ttl_max: Option<Millis>,
}

impl Mutation for ScannerPairing {
    const KIND: CommandKind = CommandKind(22);
    const LABEL: &str = "create_scanner";
    type Reply = v1::Scanner;

    /// Leaves out the fields that the server sets.
    fn write_fingerprint(&self, body: &mut Body<'_>) {
        let v1::Scanner { display_name, zones, online_only, .. } =
            self.request.scanner.clone().unwrap_or_default();
        let scanner = Some(v1::Scanner { display_name, zones, online_only, ..Default::default() });
        body.add_message(&v1::CreateScannerRequest {
            scanner,
            request_id: String::new(),
            ..self.request.clone()
        });
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let id_len = names::performance("performance", &self.request.performance)?.len();
        let stamp = self.stamp(&self.request.request_id, by)?;
        let Self { request, ttl_default, ttl_max } = self;
        let v1::Scanner { display_name, zones, online_only, .. } = request.scanner.unwrap_or_default();
        validate::display_name("scanner.display_name", &display_name)?;
        if zones.len() > ZONES_MAX {
            return Err(Problem::invalid_field("scanner.zones", format!("at most {ZONES_MAX} zones")));
        }
        // The error for an unknown zone quotes its name.
        zones.iter().try_for_each(|zone| validate::optional_text("scanner.zones", zone).map(drop))?;
        let parse_ttl = |ttl| parse_span(&ttl, Millis(1_000), TTL_MAX, "1 second to 31 days");
        let ttl = request
            .ttl
            .map_or(Ok(ttl_default), parse_ttl)
            .map_err(|what| Problem::invalid_field("ttl", what))?;
        let ttl = ttl_max.map_or(ttl, |max| ttl.min(max));
        let scanner =
            NewScanner { display_name: display_name.into(), zones, is_online_only: online_only, ttl };
        Ok(Self::checked(request.performance, id_len, stamp, Action::CreateScanner(Box::new(scanner))))
    }
}

impl WriteReply<ScannerPairing> for v1::Scanner {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        let Answer::ScannerCreated { number } = decided.answer else { return None };
        let info = decided.shard.performance();
        let scanner = decided.shard.read_state(|state| state.scanner(number).cloned())?;
        // A retry gets the first answer.
        let scanner = Scanner { is_revoked: false, scans: 0, ..scanner };
        let claims =
            ScannerClaims { performance: info.id.to_string(), number, created_at: scanner.created_at };
        let (token, pairing_link) = api.node.scanner_tokens.issue(&claims);
        Some(ready(Ok(Self { token, pairing_link, ..wire_scanner(&info.layout, &scanner, None) })))
    }
}
