//! The rules of each method, as its option `(rules)` declares them. `earlybird/v1/options.proto` explains each rule.

use crate::v1;

// `METHODS` and `find_method`.
include!("generated/methods.rs");
include!("generated/rpcs.rs");

/// A request, and the method that takes it. `PreviewVenue` and `ValidatePicture` take the request of another method, so only
/// their service's client can call them.
pub trait Rpc: prost::Message + Clone + 'static {
    type Response: prost::Message + Default + 'static;
    const PATH: &'static str;
}

/// A request for one page of a list.
pub trait PagedRpc: Rpc {
    type Item;
    fn page_size_mut(&mut self) -> &mut i32;
    fn page_token_mut(&mut self) -> &mut String;
    /// The items of a page, and the token of the next page, which is empty after the last.
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String);
}

/// The roles that a token can give.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Act as itself: `buyer_id` must be the token's `sub`.
    Buyer,
    /// A frontend: act for any buyer.
    Bff,
    /// A payment service of the business: say what became of money.
    Cashier,
    /// Also import, create, block, audit and refund.
    Admin,
    /// No token gives it: the role of a method that needs none.
    Public,
}

/// The permission that a caller needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Access {
    pub role: Role,
    /// Whether a token that names an organiser is accepted.
    pub is_for_organisers: bool,
}

impl Access {
    /// Every valid token.
    pub const ANYBODY: Self = Self { role: Role::Buyer, is_for_organisers: true };
    /// Administrators of all organisers.
    pub const OPERATORS: Self = Self { role: Role::Admin, is_for_organisers: false };
}

/// The request field that names the performance of a call.
#[derive(Clone, Copy, Debug)]
pub struct RoutingField {
    pub number: u32,
    /// Whether the field is a `Performance`, whose first field is its name.
    pub is_performance: bool,
}

/// A method of the API.
#[derive(Debug)]
pub struct ApiMethod {
    /// Such as `/earlybird.v1.Admin/BlockSeats`.
    pub path: &'static str,
    /// Such as `Admin/BlockSeats`.
    pub name: &'static str,
    /// The full name of the request message.
    pub request: &'static str,
    pub access: Access,
    pub is_for_browsers: bool,
    pub is_read_only: bool,
    /// Whether the admin log records an administrator's call, although the method is for buyers.
    pub logs_admin_calls: bool,
    /// `None` if the call is never forwarded.
    pub routing_field: Option<RoutingField>,
    pub is_client_stream: bool,
    /// Whether either side sends a stream.
    pub is_stream: bool,
}

impl ApiMethod {
    /// Whether the method is for administrators only and may change something.
    #[must_use]
    pub fn is_admin_change(&self) -> bool {
        self.access.role == Role::Admin && !self.is_read_only
    }
}
