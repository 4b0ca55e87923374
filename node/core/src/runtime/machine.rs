//! The interface between a node and the machine that it runs on: uptime, randomness, threads and crashes.
//!
//! The server uses `RealMachine`. A simulation gives each node a machine of its own, which follows tokio's paused clock, draws from a
//! seed, and runs all work as tasks of one thread. `clippy.toml` bans the direct ways in this crate.

use std::fmt::Debug;
use std::io;
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::sync::oneshot;
use tokio::task::{JoinError, JoinHandle};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Stops a ticker when it is dropped.
pub type TickerGuard = Box<dyn Send + Sync>;

/// The clock, random source and executor of one node. Long work is passed as a future, so that it can wait without a thread of its own.
pub trait Machine: Debug + Send + Sync {
    /// The time since the machine started, including its sleep.
    fn uptime(&self) -> Duration;

    /// Draws a number that clients cannot predict. Secrets do not come from here.
    fn draw_u64(&self) -> u64;

    fn count_cores(&self) -> usize;

    /// Calls `tick` about every `period`, also while the runtime is busy. A panic in `tick` ends the node: a node whose holds never
    /// expire would look alive and sell nothing.
    ///
    /// # Errors
    /// When the operating system cannot start a thread.
    fn start_ticker(&self, period: Duration, tick: Box<dyn FnMut() + Send>) -> io::Result<TickerGuard>;

    /// Runs `task` on a thread and a runtime of its own, so that a busy node delays neither its timers nor its connections. The
    /// task ends when the guard is dropped, and its panic ends the node.
    ///
    /// # Errors
    /// When the operating system cannot start a thread.
    fn spawn_isolated(&self, name: &str, task: BoxFuture<'static, ()>) -> io::Result<TickerGuard>;

    /// Starts a long computation that must not delay the sale.
    ///
    /// # Errors
    /// When the operating system cannot start a thread.
    fn spawn_low_priority(&self, name: &str, task: BoxFuture<'static, ()>) -> io::Result<()>;

    /// Starts a computation that is urgent, but too long for a thread that serves sessions.
    fn spawn_blocking(&self, task: BoxFuture<'static, ()>) -> JoinHandle<()>;

    /// Calls `work` once on this thread. The other tasks of the thread, such as the renewal of the lease, continue on another one.
    fn block_in_place(&self, work: &mut dyn FnMut());

    /// Lets other threads use the core of a low-priority computation for `span`.
    fn pause_thread(&self, span: Duration);

    /// Drops a value that takes long to free, such as a state with a million requests.
    fn drop_in_background(&self, large: Box<dyn Send>);

    /// Marks a place where a test may crash the node or make the task panic.
    fn pass_failpoint(&self, name: &str);

    /// Ends the node at once, after a panic that it cannot recover from.
    fn abort(&self);
}

impl dyn Machine {
    #[must_use]
    pub fn draw_uuid(&self) -> Uuid {
        let bits = Uuid::from_u64_pair(self.draw_u64(), self.draw_u64());
        uuid::Builder::from_random_bytes(bits.into_bytes()).into_uuid()
    }

    /// Runs `task` at low priority, for as long as the caller waits for its result.
    ///
    /// # Errors
    /// When the operating system cannot start a thread, or the task panicked.
    pub async fn run_low_priority<T: Send + 'static>(
        &self,
        name: &str,
        task: impl Future<Output = T> + Send + 'static,
    ) -> io::Result<T> {
        let given_up = CancellationToken::new();
        let _waiting = given_up.clone().drop_guard();
        let (task, result) = split_result(given_up.run_until_cancelled_owned(task));
        self.spawn_low_priority(name, task)?;
        result.await.ok().flatten().ok_or_else(|| io::Error::other(format!("{name} panicked")))
    }

    /// Runs `task` with [`Machine::spawn_blocking`].
    ///
    /// # Errors
    /// When the task panicked.
    pub async fn run_blocking<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> Result<T, JoinError> {
        let (task, result) = split_result(task);
        self.spawn_blocking(task).await?;
        Ok(result.await.expect("a task that ends without a panic sends its result"))
    }

    /// Runs work that cannot move to another thread, since it holds a lock or waits for one.
    pub(crate) fn block_here<T>(&self, work: impl FnOnce() -> T) -> T {
        let (mut work, mut result) = (Some(work), None);
        self.block_in_place(&mut || result = work.take().map(|work| work()));
        result.expect("the machine calls the work once")
    }
}

/// Splits a future into a task without a result, and the receiver of the result.
fn split_result<T: Send + 'static>(
    task: impl Future<Output = T> + Send + 'static,
) -> (BoxFuture<'static, ()>, oneshot::Receiver<T>) {
    let (sender, receiver) = oneshot::channel();
    // The send fails if the caller no longer waits.
    (Box::pin(async move { drop(sender.send(task.await)) }), receiver)
}
