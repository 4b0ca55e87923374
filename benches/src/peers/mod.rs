//! The servers under measurement, each a real process.

pub mod cable;
pub mod cluster;
pub mod earlybird;
pub mod echo;
pub mod echo_server;
mod empty_http;
pub mod plain_writer;
pub mod redis;
pub mod toss_sim;
