//! `counted-node`: the server, which also writes the size of its live allocations into the file `heap-bytes` each second.
//!
//! The memory that the kernel reports varies by several megabytes with the pages that the allocator keeps for later.

use std::alloc::System;
use std::process::ExitCode;
use std::time::Duration;
use std::{fs, io, thread};

use clap::Parser as _;
use earlybird::server::cli::Cli;
use stats_alloc::{INSTRUMENTED_SYSTEM, StatsAlloc};

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

fn main() -> ExitCode {
    thread::spawn(|| {
        while write_heap_bytes().is_ok() {
            thread::sleep(Duration::from_secs(1));
        }
    });
    Cli::parse().run()
}

fn write_heap_bytes() -> io::Result<()> {
    let stats = ALLOCATOR.stats();
    fs::write("heap-bytes.new", stats.bytes_allocated.saturating_sub(stats.bytes_deallocated).to_string())?;
    fs::rename("heap-bytes.new", "heap-bytes")
}
