//! The threads that serve connections, apart from those of the node.
//!
//! An async runtime runs its tasks in turn. On one runtime, each of a commit's dozen steps would wait behind thousands of holds. On
//! two, the operating system shares the processors between callers and the work that was already accepted: actors, commits,
//! payments and expiry.

use std::io;

use tokio::runtime::{Builder, Handle, Runtime};

pub(super) struct ApiRuntime {
    /// None only while it is dropped.
    runtime: Option<Runtime>,
    pub(super) handle: Handle,
}

impl ApiRuntime {
    pub(super) fn start() -> io::Result<Self> {
        let runtime = Builder::new_multi_thread().thread_name("earlybird-api").enable_all().build()?;
        Ok(Self { handle: runtime.handle().clone(), runtime: Some(runtime) })
    }
}

impl Drop for ApiRuntime {
    /// A task of the node's runtime drops this, and must not wait for threads.
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}
