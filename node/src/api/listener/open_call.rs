//! A call until its response was sent: its places among the calls of the connection and the buyer, and its memory.

use std::net::IpAddr;
use std::sync::Arc;

use bytes::Bytes;
use earlybird_core::runtime::traces::Span;
use http::Uri;
use tokio::sync::OwnedSemaphorePermit;
use tonic::Code;

use super::buyers::BuyerCall;
use super::connection::Connection;
use super::memory::CallMemory;
use super::refusals::Refusals;

/// Requests and messages of responses up to this length take nothing of the memory for clients: enough for a hold of a
/// thousand seats.
pub(super) const SHORT_BYTES: usize = 8 * 1024;

/// Counts the refusals of a call for lack of permission, with its address and path.
pub(super) struct CallRefusals {
    pub(super) refusals: Arc<Refusals>,
    pub(super) address: IpAddr,
    pub(super) uri: Uri,
}

/// Shared by the request, the response and the unsent data of a call. The call is over when the last of them is dropped.
#[derive(Default)]
pub(crate) struct OpenCall {
    /// None in tests without one.
    pub(super) connection: Option<Arc<Connection>>,
    pub(super) _on_connection: Option<Arc<()>>,
    pub(super) _buyer: Option<BuyerCall>,
    /// Of a call that needs no token.
    pub(super) _public: Option<OwnedSemaphorePermit>,
    /// None for calls that need no token, and for those of nodes.
    pub(super) refusals: Option<CallRefusals>,
    /// None for calls that need no token, which have limits of their own, and for those of nodes.
    pub(super) memory: Option<CallMemory>,
    /// None of a health check, nor of a call to the service for nodes.
    pub(super) span: Span,
    /// Whether the response is sent in Base64, so that each unsent frame also exists as text.
    pub(super) is_text: bool,
}

impl OpenCall {
    /// Takes memory that is needed, unless clients have taken all that they may.
    pub(super) fn try_take(&self, bytes: usize) -> bool {
        bytes == 0 || self.memory.as_ref().is_none_or(|memory| memory.try_take(bytes))
    }

    /// Gives back the `before` bytes that a part of the call took, and takes the `now` bytes that it needs instead.
    pub(crate) fn replace_bytes(&self, before: usize, now: usize) {
        if let Some(memory) = &self.memory {
            memory.take(now.saturating_sub(before));
            memory.give_back(before.saturating_sub(now));
        }
    }

    /// The bytes of unsent data that count as taken: those beyond [`SHORT_BYTES`].
    pub(super) fn counted_bytes(&self, data: &Bytes) -> usize {
        let text_bytes = if self.is_text { data.len().div_ceil(3) * 4 } else { 0 };
        (data.len() + text_bytes).saturating_sub(SHORT_BYTES)
    }

    /// The address of the client, or of the last proxy before the node that it called.
    pub(crate) fn client_address(&self) -> Option<IpAddr> {
        self.refusals.as_ref().map(|refusals| refusals.address)
    }

    /// Counts a refusal if the caller lacks the permission, as for another buyer's order.
    pub(crate) fn count_refusal(&self, code: Code, why: &str) {
        if code == Code::PermissionDenied
            && let Some(CallRefusals { refusals, address, uri }) = &self.refusals
        {
            refusals.count(code, why, *address, uri.path());
        }
    }

    /// Whether clients have taken all memory that they may.
    pub(crate) fn has_used_up_memory(&self) -> bool {
        self.memory.as_ref().is_some_and(CallMemory::is_used_up)
    }
}

/// Data of a response that was not sent yet. HTTP/2 drops it when the connection has taken it.
#[derive(derive_more::AsRef)]
pub(super) struct UnsentData {
    #[as_ref([u8])]
    data: Bytes,
    call: Arc<OpenCall>,
    _unread: Option<Arc<()>>,
}

impl UnsentData {
    /// Keeps the call open, and counts the memory, until the data was sent.
    pub(super) fn keep(data: Bytes, call: &Arc<OpenCall>) -> Bytes {
        call.replace_bytes(0, call.counted_bytes(&data));
        Self::keep_counted(data, call)
    }

    /// Keeps the call open until data was sent whose memory is counted already.
    pub(super) fn keep_counted(data: Bytes, call: &Arc<OpenCall>) -> Bytes {
        let unread = call.connection.as_ref().map(|connection| connection.backlog.begin_data());
        Bytes::from_owner(Self { data, call: Arc::clone(call), _unread: unread })
    }
}

impl Drop for UnsentData {
    fn drop(&mut self) {
        self.call.replace_bytes(self.call.counted_bytes(&self.data), 0);
    }
}
