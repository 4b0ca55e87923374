//! `earlybird demo`: runs `rush demo` against this program. The demo lives in `rush` to keep the load generator and the
//! payment simulator out of the server.

use std::ffi::OsString;
use std::io::ErrorKind;
use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};

use clap::Args;

/// The demo could not start. A demo that finds a fault exits with 1.
const EXIT_CODE_NOT_RUN: u8 = 2;

#[derive(Debug, Args)]
pub(super) struct DemoArgs {
    /// Flags of `rush demo`
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    flags: Vec<OsString>,
}

/// Replaces this process with `rush`. Returns only if that fails.
pub(super) fn run(args: &DemoArgs) -> ExitCode {
    let server = std::env::current_exe().ok();
    let beside = server.as_ref().map(|server| server.with_file_name("rush")).filter(|rush| rush.is_file());
    let mut rush = Command::new(beside.unwrap_or_else(|| "rush".into()));
    rush.arg("demo").args(&args.flags);
    let names_server = args.flags.iter().any(|flag| flag.as_encoded_bytes().starts_with(b"--server"));
    if let Some(server) = server.filter(|_| !names_server) {
        rush.arg("--server").arg(server);
    }
    let error = rush.exec();
    if error.kind() == ErrorKind::NotFound {
        eprintln!(
            "earlybird: the demo needs the program rush, beside earlybird or on the PATH. The tarball and the Debian \
             package include it. With cargo, install or build the package rush too."
        );
    } else {
        eprintln!("earlybird: cannot run rush: {error}");
    }
    ExitCode::from(EXIT_CODE_NOT_RUN)
}
