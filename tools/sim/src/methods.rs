//! The methods that clients call, as one type of request. Sessions and watches have code of their own.

use bytes::Bytes;
use earlybird_proto::v1;
use prost::Message;

/// A request that knows the type of its reply.
pub(crate) trait Rpc: Into<Request> {
    type Reply: Message + Default;
}

impl<R: earlybird_proto::methods::Rpc + Into<Request>> Rpc for R {
    type Reply = R::Response;
}

// `Request`, with `method`, `id` and `encode`.
include!("../../../proto/src/generated/requests.rs");

impl Request {
    /// Whether the journal of a performance records a success under the request's id.
    pub(crate) fn is_journalled(&self) -> bool {
        let services =
            ["Admin/", "Allotments/", "BoxOffice/", "CheckIns/", "Orders/", "Seating/", "Waitlist/"];
        let is_of_sale = services.iter().any(|service| self.method().starts_with(service));
        self.id().is_some()
            && (is_of_sale
                || self.method().starts_with("Tickets/") && !matches!(self, Self::RotateTicketKey(_)))
    }

    pub(crate) fn is_new_hold(&self) -> bool {
        matches!(self, Self::HoldSeats(_) | Self::HoldBestAvailable(_))
    }

    /// Whether the reply waits for the payment provider.
    pub(crate) fn asks_provider(&self) -> bool {
        let is_of_order = matches!(
            self,
            Self::PayHold(_)
                | Self::RefundOrder(_)
                | Self::ListForResale(_)
                | Self::CancelDeposit(_)
                | Self::EndRefund(_)
                | Self::CancelPayment(_)
        );
        is_of_order || self.method().starts_with("Payments/")
    }
}

/// A message of the API with defaults for the fields that are not named.
macro_rules! message {
    ($name:ident { $($field:ident $(: $value:expr)?),* $(,)? }) => {{
        #[allow(clippy::needless_update)]
        let message = earlybird_proto::v1::$name { $($field $(: $value)?,)* ..Default::default() };
        message
    }};
}
pub(crate) use message;
