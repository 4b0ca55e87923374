//! The node's edge: command line, configuration, catalog, probes, tokens, drain.

mod admin_calls;
mod allotment_access;
mod browsers;
pub(crate) mod buyers;
mod catalog;
mod causes;
mod compression;
mod config_files;
mod connections;
mod console;
mod fronts;
mod import;
mod json;
mod memory;
mod metrics;
mod organisers;
mod ports;
mod process;
mod roles;
mod scanners;
mod seat_filters;
mod streams;
pub(crate) mod tokens;
pub(crate) mod trace_export;
pub(crate) mod trace_receiver;
pub(crate) mod traces;
mod unfinished;
mod venues;
mod waiting_rooms;

use std::time::{SystemTime, UNIX_EPOCH};

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use tonic::transport::Channel;
use tonic::{Code, Status};
use tonic_types::StatusExt;

use crate::support::Server;

pub(crate) const CLUB: &str = include_str!("../../../../venues/club.json");

fn request_id() -> String {
    uuid::Uuid::new_v4().to_string()
}

fn catalog(server: &Server) -> CatalogClient<Channel> {
    CatalogClient::new(server.channel()).max_encoding_message_size(usize::MAX)
}

pub(crate) fn import(id: &str, plan: impl Into<bytes::Bytes>) -> v1::ImportVenueRequest {
    v1::ImportVenueRequest {
        venue_id: id.into(),
        seating_plan: plan.into(),
        request_id: request_id(),
        ..Default::default()
    }
}

/// A performance at the club that is on sale from now on.
pub(crate) fn performance(id: &str) -> v1::CreatePerformanceRequest {
    let now_s = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock").as_secs() as i64;
    let time = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
    let price = |category: &str| v1::Price { category: category.into(), amount_minor: 10_000 };
    v1::CreatePerformanceRequest {
        performance_id: id.into(),
        performance: Some(v1::Performance {
            display_name: "Opening night".into(),
            venue: "venues/club".into(),
            currency_code: "KRW".into(),
            prices: ["VIP", "R", "S", "A"].map(price).into(),
            phases: vec![v1::SalePhase {
                kind: v1::sale_phase::Kind::General.into(),
                open_time: time(now_s - 60),
                close_time: time(now_s + 3600),
                waitlist_open: true,
                ..Default::default()
            }],
            ..Default::default()
        }),
        request_id: request_id(),
    }
}

/// Code and reason of a failure.
fn reason(status: &Status) -> (Code, Reason) {
    let info = status.get_details_error_info().expect("every error has one");
    (status.code(), Reason::from_str_name(&info.reason).expect("a reason of the API"))
}
