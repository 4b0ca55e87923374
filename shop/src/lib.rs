//! The shop: the website on which buyers sign in, choose seats and pay. It calls only the node's public API, and stores nothing.
//!
//! ```text
//! browser ── pages and forms ──► server ──► routes ──► pages/ ──► templates/
//!    │                                                    └─────► node ── gRPC ──► earlybird
//!    └── <earlybird-seat-map>, with a session that the shop has opened ─────────► earlybird
//! ```

mod access;
mod answer;
mod assets;
mod bank;
mod budgets;
mod cache;
mod catalogue;
mod clients;
mod connections;
mod content_policy;
mod cookies;
mod documents;
mod file_check;
mod filters;
mod form;
pub mod node;
mod nodes;
mod openid;
mod pages;
mod payment_keys;
mod priorities;
mod programme;
mod routes;
mod sellers;
mod server;
mod session;
pub mod settings;
mod shop;
mod status;
mod template_check;
mod texts;
mod typed;
mod values;
mod visit;

#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
#[cfg(test)]
mod tests;

pub use file_check::FileFindings;
pub use routes::list_routes;
pub use server::{ShopServer, run_runtime, wait_for_stop};
