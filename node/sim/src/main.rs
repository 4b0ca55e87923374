//! `simulate`: three real nodes under simulated time.

mod situations;
mod world;

fn main() {}
