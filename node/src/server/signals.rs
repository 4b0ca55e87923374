//! SIGTERM and SIGINT: the first signal drains the node, the second ends the process.

use tokio::signal::unix::{Signal, SignalKind, signal};

/// The exit code that a shell reports for a process that SIGTERM has ended.
const EXIT_CODE_CUT_OFF: i32 = 143;

pub(super) struct Signals {
    terminate: Signal,
    interrupt: Signal,
}

impl Signals {
    pub(super) fn listen() -> std::io::Result<Self> {
        // With a handler, a write past the file size limit fails like one to a full disk, instead of ending the process.
        // The handler stays installed after the listener is dropped.
        drop(signal(SignalKind::from_raw(rustix::process::Signal::XFSZ.as_raw()))?);
        Ok(Self { terminate: signal(SignalKind::terminate())?, interrupt: signal(SignalKind::interrupt())? })
    }

    pub(super) async fn next_signal(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
        }
    }

    /// Ends the process at the next signal.
    pub(super) fn exit_on_second(mut self) {
        tokio::spawn(async move {
            self.next_signal().await;
            tracing::warn!("received a second stop signal: exiting without finishing the drain");
            std::process::exit(EXIT_CODE_CUT_OFF);
        });
    }
}
