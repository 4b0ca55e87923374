//! Writes access codes into responses that a client with default settings can read.

use earlybird_core::runtime::time::from_store;
use earlybird_persistence::AccessCodeRow;
use earlybird_proto::v1;
use prost::Message as _;

use crate::api::wire::names;
use crate::api::wire::time::wire_time;

/// gRPC clients accept 4 MiB by default. Each code repeats its performances, so 10,000 codes can be far larger.
const RESPONSE_BYTES_MAX: usize = 3 << 20;

pub(super) fn wire_access_code(row: &AccessCodeRow, with_performances: bool) -> v1::AccessCode {
    let performances = row.terms.performances.iter().filter(|_| with_performances);
    v1::AccessCode {
        code: row.code.to_string(),
        grade: row.terms.grade.to_string(),
        performances: performances.map(names::of_performance).collect(),
        show: row.terms.show.as_ref().map(names::of_show).unwrap_or_default(),
        buyers_max: row.buyers_max,
        buyers: row.buyers,
        tickets_max: row.terms.tickets_max,
        frees_when_unused: row.terms.frees_when_unused,
        tickets: row.tickets,
        create_time: Some(wire_time(from_store(row.terms.created_at))),
        revoke_time: row.revoked_at.map(|at| wire_time(from_store(at))),
    }
}

/// How many of the first rows fit into one response, with their performances.
pub(super) fn count_fitting(rows: &[AccessCodeRow]) -> usize {
    let mut bytes = 0;
    let fits = |row: &&AccessCodeRow| {
        bytes += wire_access_code(row, true).encoded_len();
        bytes <= RESPONSE_BYTES_MAX
    };
    rows.iter().take_while(fits).count()
}
