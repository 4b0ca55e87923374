//! `simulate`: three real nodes under simulated time.

mod sale;
mod situations;
mod told;
mod world;

fn main() {}
