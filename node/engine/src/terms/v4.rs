//! Terms before prices of single seats, as journals of form 4 have them. Performances that were stored then have such settings, too.

use serde::{Deserialize, Serialize};

use super::Terms;
use crate::{Limits, Millis, RefundPolicy, ReturnPolicy, SalePhase, Settings, TicketType, Timestamp};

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

impl From<TermsV4> for Terms {
    fn from(TermsV4 { revision, display_name, start_time, settings }: TermsV4) -> Self {
        Self { revision, display_name, start_time, settings: settings.into() }
    }
}

impl From<Terms> for TermsV4 {
    fn from(Terms { revision, display_name, start_time, settings }: Terms) -> Self {
        Self { revision, display_name, start_time, settings: settings.into() }
    }
}
