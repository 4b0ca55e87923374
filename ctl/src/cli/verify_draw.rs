//! The arguments of `verify-draw`.

use std::path::PathBuf;

use clap::{Args, ValueHint};

#[derive(Args, Debug)]
pub(crate) struct DrawCheck {
    /// The room's status as JSON, saved after the draw from /v1/waitingRooms/{room}
    #[arg(value_hint = ValueHint::FilePath)]
    pub(crate) file: PathBuf,
    /// The beacon's public key, from a source that you trust [default: the key of drand's quicknet]
    #[arg(long, value_name = "HEX")]
    pub(crate) public_key: Option<String>,
    /// Also prints the queue number of this arrival; may be repeated
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) arrival: Vec<u32>,
}
