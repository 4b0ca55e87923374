//! What the API tells, as it is printed. The fields' names in JSON are those of the API, and a contract with programs.

use earlybird_proto::time::duration_ms;

use crate::names::short;

mod allotments;
mod audit;
mod ballots;
mod calls;
mod changes;
mod codes;
mod contacts;
mod coupons;
mod differences;
mod door;
mod history;
mod jobs;
mod keys;
mod labelled_orders;
mod mail;
mod member_records;
mod members;
mod nodes;
mod orders;
mod performances;
mod placements;
mod postponed;
mod receipts;
mod refunds;
mod report;
mod report_owed;
mod report_taxes;
mod sale;
mod scans;
mod seats;
mod seller;
mod sheets;
mod staff;
mod tickets;
mod times;
mod transfers;
mod units;
mod waiting_room_status;
mod waiting_rooms;

pub(crate) use allotments::{AllotmentRow, ReleasedAllotment};
pub(crate) use audit::Audit;
pub(crate) use ballots::{BallotFigures, BallotRow};
pub(crate) use calls::CallRow;
pub(crate) use changes::Changes;
pub(crate) use codes::{CodeImport, CodeRow, write_codes_csv};
pub(crate) use contacts::{ContactRow, DuplicateRow, ErasureRow, OrderContactRow};
pub(crate) use coupons::{CampaignRow, CouponRow};
pub(crate) use differences::Differences;
pub(crate) use door::{DoorSummary, PairedScanner, PairedShow, ScannerLine};
pub(crate) use history::HistoryRow;
pub(crate) use jobs::{JobRow, describe_progress};
pub(crate) use keys::KeyRow;
pub(crate) use labelled_orders::LabelledOrder;
pub(crate) use mail::{MailAnswer, MailRow, ResentMail, ShownMail};
pub(crate) use member_records::MemberRow;
pub(crate) use members::MemberImport;
#[cfg(test)]
pub(crate) use nodes::tests::view as sample_view;
pub(crate) use nodes::{NodeRow, Status};
pub(crate) use orders::OrderRow;
pub(crate) use performances::{PerformanceRow, Publication};
pub(crate) use placements::{PlacementRow, Route};
pub(crate) use postponed::Postponed;
pub(crate) use receipts::{Receipt, list_charges};
pub(crate) use refunds::RefundSummary;
pub(crate) use report::Report;
pub(crate) use sale::{Cancellation, Sale};
pub(crate) use scans::ScanRow;
pub(crate) use seats::{ChosenSeats, label_ranges, label_seats, pick_seats};
pub(crate) use seller::SellerProfile;
pub(crate) use sheets::{CashUpSheet, SettlementSheet};
pub(crate) use staff::StaffRow;
pub(crate) use tickets::{SavedTickets, TicketKeyRow, TicketRow, TicketTable};
pub(crate) use times::{write_local, write_utc};
pub(crate) use transfers::{MoveRow, Plan, Transfer};
pub(crate) use units::Units;
pub(crate) use waiting_room_status::{CompletedDraw, RoomReport};
pub(crate) use waiting_rooms::{AdmittedBuyer, DeletedRoom, RoomRow};

/// Milliseconds of a duration of the API; what is not given is none.
fn milliseconds(duration: Option<prost_types::Duration>) -> i64 {
    duration.as_ref().map_or(0, duration_ms)
}

/// The performances that a code or a campaign is for. An empty list stands for all.
fn describe_performances(names: &[String]) -> String {
    match names {
        [] => "all".to_owned(),
        [one] => short(one),
        several => format!("{} performances", several.len()),
    }
}

/// What codes or a campaign are valid for. `show` may be empty.
fn describe_scope(show: &str, performances: &[String]) -> String {
    match (show, performances) {
        ("", _) => describe_performances(performances),
        (_, [_]) => show.to_owned(),
        _ => format!("{show}, {}", describe_performances(performances)),
    }
}

/// Milliseconds as seconds with a digit.
fn seconds(milliseconds: i64) -> String {
    format!("{:.1} s", milliseconds as f64 / 1_000.0)
}
