//! What is known of an order's money beyond its columns, as one document.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

/// The document. What is not set is left out, so most are empty, and a field that is missing has its default.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct OrderDetails {
    /// The coupon that was used, if one was.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub coupon: Option<Box<str>>,
    /// What it took off the price, in minor units of the currency.
    #[serde(skip_serializing_if = "is_zero")]
    pub discount_minor: i64,
    /// What was kept of refunded seats, in minor units of the currency.
    #[serde(skip_serializing_if = "is_zero")]
    pub fees_minor: i64,
    /// By when a deposit must be, or had to be, paid, in milliseconds since the Unix epoch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deposit_deadline_ms: Option<u64>,
    /// By when the caller must say, or had to, what became of the money, in milliseconds since the Unix epoch; none where the provider is
    /// asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub settle_by_ms: Option<u64>,
    /// Whether the money was captured after the payment had been declined.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub captured_late: bool,
    /// When the payment was confirmed, in milliseconds since the Unix epoch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paid_at_ms: Option<u64>,
    /// The provider's merchant account that the money went to; empty until it is paid.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub merchant_account: Box<str>,
    /// Where the buyer's receipt can be seen; empty if the provider has not told.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub receipt_url: Box<str>,
    /// What each of its seats is sold for, in their order. Releases of form 2 wrote none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub charges: Vec<ChargeDetails>,
    /// Its refunds, in the order in which they began.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub refunds: Vec<RefundDetails>,
    /// How it was sold, in the API's words; none for `ONLINE`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub channel: Option<Cow<'static, str>>,
    /// The id of the allotment that it was sold from; empty for the public sale.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub allotment: Box<str>,
    /// The note of a complimentary order.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub note: Box<str>,
    /// Its exchanges, the oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub exchanges: Vec<ExchangeDetails>,
    /// The tax of its lines; empty if none was recorded.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub taxes: Vec<TaxDetails>,
    /// The payment provider's name in the settings; empty for the default route, and where no provider is asked.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub provider: Box<str>,
    /// The organiser whose account at that provider is used; empty for the house's.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub provider_account: Box<str>,
    /// That provider's id of the payment; empty until there is one.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub payment_intent: Box<str>,
    /// The random part of its id at the provider, which all orders of its performance share.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order_id_salt: Option<u32>,
    /// The seats whose tickets another buyer holds, ascending.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub transferred_seats: Vec<u32>,
    /// The seats that are listed or resold, and not refunded yet.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub resales: Vec<ResaleDetails>,
}

/// A seat that its order has put on sale again.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ResaleDetails {
    pub seat: u32,
    /// In minor units of the currency.
    pub payout_minor: i64,
    /// Whether the next buyer has paid.
    pub resold: bool,
}

/// The tax of one line of an order, or of its booking fee, in minor units of the currency.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct TaxDetails {
    /// The position of the line's seat among the order's seats.
    pub line: u32,
    /// The name of the rate.
    pub rate: Box<str>,
    pub basis_points: u32,
    #[serde(default, skip_serializing_if = "has_no_tenths")]
    pub basis_point_tenths: u32,
    /// The amount including the tax.
    pub gross_minor: i64,
    pub tax_minor: i64,
}

fn has_no_tenths(tenths: &u32) -> bool {
    *tenths == 0
}

/// What a seat is sold for, in minor units of the currency.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ChargeDetails {
    /// Name of the seat's category.
    pub category: Box<str>,
    /// The entry number of a standing place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry_number: Option<u32>,
    /// Empty where the performance has no ticket types.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    pub ticket_type: Box<str>,
    pub price_minor: i64,
    /// The booking fee, on top of the price.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub fee_minor: i64,
    /// The seat's part of the coupon's discount.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub discount_minor: i64,
    /// Set if the seat came into the order by an exchange.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exchanged: Option<ExchangedSeat>,
}

/// The origin of a seat that came into its order by an exchange.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ExchangedSeat {
    /// The seat that the charge was paid for, before the first exchange.
    pub sold_seat: u32,
    /// Name of that seat's category.
    pub sold_category: Box<str>,
    /// The time of the last exchange, in milliseconds since the Unix epoch.
    pub at_ms: u64,
}

/// An exchange of seats within an order.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ExchangeDetails {
    /// The seats that were given back.
    pub old_seats: Vec<u32>,
    /// The seats that replaced them, in the same order.
    pub new_seats: Vec<u32>,
    /// In milliseconds since the Unix epoch.
    pub at_ms: u64,
    /// Whether the box office made it.
    pub box_office: bool,
}

/// A refund of an order.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RefundDetails {
    /// Its id within the performance.
    pub refund: u64,
    /// The seats that it gives back.
    pub seats: Vec<u32>,
    /// What goes back, in minor units of the currency.
    pub amount_minor: i64,
    /// What is kept of what was paid for the seats, in minor units of the currency.
    pub fee_minor: i64,
    /// Why, in the API's words.
    pub reason: Cow<'static, str>,
    /// Why, in the words of whoever asked.
    pub note: Box<str>,
    /// Its state, in the API's words.
    pub state: Cow<'static, str>,
    /// Why the provider refused it; empty when it did not.
    pub failure: Box<str>,
    /// When it began, in milliseconds since the Unix epoch.
    pub began_at_ms: u64,
    /// When the provider's answer was noted, likewise.
    pub settled_at_ms: Option<u64>,
    /// The tax that it returns.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub taxes: Vec<TaxDetails>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks by reference")]
fn is_zero(number: &i64) -> bool {
    *number == 0
}

impl OrderDetails {
    /// The document as text.
    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a map with text keys is JSON")
    }
}
