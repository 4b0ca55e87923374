//! Accepts connections, admits calls, and limits the resources that clients use. Every port of the API uses it.

pub(super) mod backlog;
mod buyers;
pub(super) mod challenge;
pub(super) mod connect;
pub(super) mod connection;
mod content_type;
pub(crate) mod gate;
pub(super) mod gated;
mod grpc_web;
mod gzip;
mod handshake;
mod intake;
pub(super) mod memory;
pub(super) mod open_call;
mod organisers;
mod oversize;
pub(super) mod places;
pub(crate) mod proxies;
pub(super) mod refusals;
mod request_body;
mod response_body;
pub(super) mod serve;
pub(super) mod unread;
