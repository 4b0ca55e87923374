//! `simulate`: three real nodes under simulated time.

mod provider;
mod sale;
mod situations;
mod told;
mod world;

fn main() {}
