//! Terms before prices of single seats, as journals of form 4 have them. Performances that were stored then have such settings, too.

use serde::{Deserialize, Serialize};

use super::{PastTerms, Terms};
use crate::{
    HoldId, Limits, Millis, OrderId, RefundPolicy, ReturnPolicy, SalePhase, Settings, TicketType, Timestamp,
};

#[derive(Serialize, Deserialize)]
pub struct SettingsV4 {
    phases: Vec<SalePhase>,
    limits: Limits,
    price_minor_by_category: Vec<i64>,
    ticket_types: Vec<TicketType>,
    booking_fee_minor: i64,
    currency: Box<str>,
    refunds: RefundPolicy,
    returns: ReturnPolicy,
    deposit_ttl_ms: Option<Millis>,
}

#[derive(Serialize, Deserialize)]
pub struct TermsV4 {
    revision: u64,
    display_name: Box<str>,
    start_time: Option<Timestamp>,
    settings: SettingsV4,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct PastTermsV4 {
    last_hold: HoldId,
    last_order: OrderId,
    settings: SettingsV4,
}

impl From<SettingsV4> for Settings {
    fn from(old: SettingsV4) -> Self {
        Self {
            phases: old.phases,
            limits: old.limits,
            price_minor_by_category: old.price_minor_by_category,
            ticket_types: old.ticket_types,
            seat_prices: Vec::new(),
            booking_fee_minor: old.booking_fee_minor,
            currency: old.currency,
            refunds: old.refunds,
            returns: old.returns,
            deposit_ttl_ms: old.deposit_ttl_ms,
            extension: None,
        }
    }
}

/// Prices of single seats are lost: whoever writes this has made sure that there are none.
impl From<Settings> for SettingsV4 {
    fn from(settings: Settings) -> Self {
        Self {
            phases: settings.phases,
            limits: settings.limits,
            price_minor_by_category: settings.price_minor_by_category,
            ticket_types: settings.ticket_types,
            booking_fee_minor: settings.booking_fee_minor,
            currency: settings.currency,
            refunds: settings.refunds,
            returns: settings.returns,
            deposit_ttl_ms: settings.deposit_ttl_ms,
        }
    }
}

/// Writes the conversions between two types whose fields are the same but for the settings.
macro_rules! convert_terms {
    ($old:ident, $new:ident { $($field:ident),* }) => {
        impl From<$old> for $new {
            fn from(old: $old) -> Self {
                Self { $($field: old.$field,)* settings: old.settings.into() }
            }
        }

        impl From<$new> for $old {
            fn from(terms: $new) -> Self {
                Self { $($field: terms.$field,)* settings: terms.settings.into() }
            }
        }
    };
}

convert_terms!(TermsV4, Terms { revision, display_name, start_time });
convert_terms!(PastTermsV4, PastTerms { last_hold, last_order });
