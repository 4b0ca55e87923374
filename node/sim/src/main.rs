//! `simulate`: three real nodes under simulated time.

mod buyers;
mod checks;
mod provider;
mod sale;
mod situations;
mod told;
mod world;

fn main() {}
