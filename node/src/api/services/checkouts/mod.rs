//! The `Checkouts` service: one call for each page of a purchase.
//!
//! ```text
//!  seat map ──► sale.rs     chooses the buyer id, asks the waiting room, signs a browser token
//!  checkout ──► open.rs     prices the choice, suggests the form, lists the coupons
//!  a code   ──► update.rs   stores the form, applies the code, checks the mailbox
//!  Pay      ──► submit.rs   stores the form, checks the mailbox, and runs PayHold, BeginPayment or SellHold
//! ```
//!
//! `part.rs` checks what all requests share, `form.rs` reads the typed fields, and `price.rs` writes the response.

mod form;
mod open;
mod part;
mod price;
mod sale;
mod submit;
mod update;
