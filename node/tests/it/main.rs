//! Tests of the node from outside.

#![allow(clippy::disallowed_methods, reason = "tests may read the machine's clocks")]

mod api;
mod chaos;
mod demo;
mod doctor;
mod edge;
mod examples;
mod faketime;
mod floors;
mod identity;
mod mail;
mod money;
mod pages;
mod payments;
mod ports;
mod released;
mod retries;
mod support;
mod tls;
