//! A purchase, from the seat map to the order. Each page makes one call of the node's `Checkouts`, which has the rules.
//!
//! ```text
//!  page                 handler        call
//!  /performances/…      seats.rs       OpenSale         the page's script then holds seats at the node
//!  GET  /pay/…          checkout.rs    OpenCheckout
//!  POST /choice/…       update.rs      UpdateCheckout   a code or a coupon; leads back to /pay/…
//!  POST /contact/…      update.rs      UpdateCheckout   before Toss's window opens
//!  POST /pay/…          payment.rs     SubmitCheckout   also GET /paid/…, the return from that window
//!  /payment/…           progress.rs    OpenOrder        while the bank has not answered
//! ```
//!
//! The shop keeps what belongs to a browser: the budgets of `entrance.rs`, the cookies of `access_codes.rs`,
//! `promo_code.rs` and `choice.rs`, and the `seal.rs` of a return. `form.rs` turns fields into requests, and refusals
//! into the names of texts.

pub(super) mod access_codes;
pub(crate) mod checkout;
mod choice;
pub(crate) mod disown;
pub(crate) mod entrance;
mod form;
pub(super) mod links;
pub(crate) mod payment;
pub(crate) mod progress;
mod promo_code;
mod seal;
pub(crate) mod seats;
pub(crate) mod update;
pub(crate) mod waitlist;
