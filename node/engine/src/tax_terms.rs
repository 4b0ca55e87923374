//! Tax rates and the tax of an order's lines, as terms, entries and snapshots store them.

use std::collections::BTreeMap;

use prost::Message;
use serde::Serialize;

/// The highest rate: 100% of the net amount.
pub const TAX_BASIS_POINTS_MAX: u32 = 10_000;

/// The tax of a performance. Rates are named as `rates` spells them.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct TaxTerms {
    /// At least one.
    #[prost(message, repeated, tag = "1")]
    pub rates: Vec<TaxRate>,
    /// Empty for the first rate.
    #[prost(string, tag = "2")]
    pub default_rate: String,
    /// The rate of booking fees; empty for the rate of each fee's ticket.
    #[prost(string, tag = "3")]
    pub fee_rate: String,
    #[prost(btree_map = "string, string", tag = "4")]
    pub rate_by_ticket_type: BTreeMap<String, String>,
}

#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct TaxRate {
    #[prost(string, tag = "1")]
    pub name: String,
    /// Of the net amount.
    #[prost(uint32, tag = "2")]
    pub basis_points: u32,
    /// The third decimal of the percentage, from format 11 on. A rate without basis points has none.
    #[prost(uint32, tag = "3")]
    #[serde(skip_serializing_if = "is_zero")]
    pub basis_point_tenths: u32,
}

/// The tax of one line of an order, or of its booking fee if that has another rate.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct LineTax {
    /// The position of the line in its order.
    #[prost(uint32, tag = "1")]
    pub line: u32,
    #[prost(bool, tag = "2")]
    pub is_booking_fee: bool,
    /// The name of the rate.
    #[prost(string, tag = "3")]
    pub rate: String,
    #[prost(uint32, tag = "4")]
    pub basis_points: u32,
    /// The amount including the tax, after the discount.
    #[prost(int64, tag = "5")]
    pub gross_minor: i64,
    #[prost(int64, tag = "6")]
    pub tax_minor: i64,
    #[prost(uint32, tag = "7")]
    #[serde(skip_serializing_if = "is_zero")]
    pub basis_point_tenths: u32,
}

impl TaxRate {
    /// Whether it is 0, or from 0.01% to 100%.
    #[must_use]
    pub fn is_in_range(&self) -> bool {
        match self.basis_point_tenths {
            0 => self.basis_points <= TAX_BASIS_POINTS_MAX,
            tenths => tenths < 10 && (1..TAX_BASIS_POINTS_MAX).contains(&self.basis_points),
        }
    }
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}
