//! The pure seat engine.
//!
//! ```text
//!            decide(&state, now, &command)                 evolve(&mut state, &entry)
//!  Command ─────────────────────────────► Decision::Commit(Entry) ───────────────► State
//!                     │                        │
//!                     │ Err(Rejection)         └ the node writes the entry to the journal, and answers the caller
//!                     └ nothing changed
//! ```
//!
//! The same [`evolve`] serves live traffic, recovery, simulation and the audit, so a state rebuilt from the journal
//! equals the live one (I12). There is no clock, no randomness and no IO here: time comes in as an argument, and chance with
//! the command.

mod allotment;
mod answer;
mod ballot_records;
pub mod best_available;
mod chance;
mod charges;
mod check;
mod codec;
mod commands;
mod companions;
mod door;
mod door_extension;
mod door_views;
mod event;
mod evolve;
mod extension;
mod form;
mod groups;
mod handover_records;
mod ids;
mod layout;
mod order_extras;
mod order_lines;
mod payment_route;
mod pending_refunds;
mod promote;
mod refund_policy;
mod refund_quote;
mod rejection;
mod remaining_seats;
mod resale;
mod return_policy;
mod room_seats;
mod room_views;
mod settings;
mod snapshot;
mod snapshot_source;
mod stamp;
mod state;
mod tax;
mod tax_terms;
mod terms;
#[cfg(test)]
mod testing;
mod ticket_id;
mod ticket_rules;
mod tickets;
mod time;
mod trailer;
mod transfers;
mod views;

pub use allotment::{ALLOTMENTS_MAX, Allotment, HoldOrigin};
pub use answer::Answer;
pub use ballot_records::{BallotLock, BallotTurn};
pub use chance::Chance;
pub use charges::{ReservedCoupon, apply_coupon};
pub use check::{Violation, check_invariants};
pub use codec::{CodecError, decode_entry, decode_snapshot, encode_entry, encode_snapshot, rename_buyer};
pub use commands::LONG_HOLD_MAX;
pub use commands::*;
pub use door::*;
pub use door_extension::{DoorExtensions, ScanExtension, ScannerExtension};
pub use door_views::{DoorCounts, SeatCode, TicketView};
pub use event::*;
pub use evolve::evolve;
pub use extension::{
    EntryExtension, FormerStart, LongOffers, Postponement, RelativeTime, SeatNote, SnapshotAdmission,
    SnapshotExtension, SnapshotGroup, SnapshotGroups, SnapshotHolder, TermsExtension,
};
pub use form::Form;
pub use groups::{GROUPS_MAX, GroupView};
pub use handover_records::{
    GroupOffer, GroupWish, Listing, ResaleLine, ResalePolicy, ResaleStage, Transfer, TransferPolicy,
};
pub use ids::*;
pub use layout::*;
pub use order_extras::*;
pub use order_lines::{OrderLine, OrderLines};
pub use payment_route::{ACTION_NOT_COMPLETED, PaymentIntent, PaymentRoute, ProviderRoute};
pub use refund_policy::*;
pub use refund_quote::*;
pub use rejection::*;
pub use return_policy::ReturnPolicy;
pub use room_seats::CategorySeats;
pub use room_views::{AdmissionView, RoomFigures, RoomStage};
pub use settings::*;
pub use snapshot::*;
pub use snapshot_source::SnapshotSource;
pub use stamp::RequestStamp;
pub use state::{Counts, RefundState, SalePause, SeatStatus, State};
pub use tax::sum_tax_free_minor;
pub use tax_terms::{LineTax, TAX_BASIS_POINTS_MAX, TaxRate, TaxTerms};
pub use terms::v4::{SettingsV4, TermsV4};
pub use terms::{Terms, TermsInForce};
pub use tickets::{Chooser, SeatPrice, Ticket, TicketChoice, TicketRules, TicketType};
pub use time::*;
pub use trailer::{ExtensionError, decode_extension};
pub use transfers::TRANSFER_TTL;
pub use views::*;
