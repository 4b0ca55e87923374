//! The way from a client to the database, on which a simulation injects faults.

use async_trait::async_trait;

/// One call of the store.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct StoreCall {
    /// The name of the trait method, such as `append`.
    pub name: &'static str,
    pub is_write: bool,
}

/// Runs a write whose caller no longer waits for it. It does nothing if the caller has since ended its lost statements, as
/// [`JournalStore::heads`](crate::JournalStore::heads) does.
pub type LateWrite = Box<dyn FnOnce() + Send>;

/// The fate of a request.
pub enum Delivery {
    /// The database executes it now.
    Now,
    /// There is no connection, so the caller knows that it was not executed.
    Refused,
    /// It is not executed, but the caller cannot know that.
    Lost,
    /// The caller learns now that the outcome is unknown, and the link gets the write, to run it later. This applies to appends to
    /// journals and room logs, and to changes of owner. Other calls are lost.
    Late(Box<dyn FnOnce(LateWrite) + Send>),
}

/// Carries the calls of one client. Both methods may take time; together they are limited by `call_timeout`.
#[async_trait]
pub trait StoreLink: Send + Sync {
    /// Carries the request to the database.
    async fn send(&self, call: &StoreCall) -> Delivery;

    /// Carries the answer back. Returns false if it is lost. `is_refused`: the database said no, such as to a fenced append.
    async fn receive(&self, call: &StoreCall, is_refused: bool) -> bool;

    /// Identifies the connection that holds the lock of the client's run, as the database sees it. None while there is none.
    fn session(&self) -> Option<u64> {
        Some(0)
    }
}
