//! The results of a crowd. Times are seconds of the sale from its opening, before compression.

use std::collections::BTreeMap;

use serde::Serialize;

/// The same crowd in two sales.
#[derive(Clone, Debug, Serialize)]
pub struct Comparison {
    /// The seats on public sale.
    pub seats: u32,
    pub buyers: u32,
    pub compress: f64,
    /// The provider's limit, in payments per second.
    pub payment_rate: Option<u32>,
    /// The mail server's limit, in messages per second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mail_rate: Option<f64>,
    pub seed: u64,
    pub with_room: CrowdOutcome,
    pub without_room: CrowdOutcome,
}

impl Comparison {
    pub fn faults(&self) -> Vec<String> {
        [&self.with_room.faults[..], &self.without_room.faults[..]].concat()
    }
}

/// One sale.
#[derive(Clone, Debug, Default, Serialize)]
pub struct CrowdOutcome {
    /// Buyers who came to the seat map. Without a room, these are all but the no-shows.
    pub admitted: u32,
    /// Payments that began in the busiest ten seconds, per second.
    pub payments_per_second_peak: f64,
    /// The longest wait of a payment for the provider's rate.
    pub payment_wait_max_s: f64,
    /// Requests for a hold that the node decided.
    pub hold_requests: u32,
    pub holds: u32,
    /// Admitted buyers who never held seats, because too few were free or others were faster.
    pub found_nothing: u32,
    /// Admitted buyers who did not like the free seats.
    pub declined: u32,
    pub seats_sold: u32,
    pub sold_95_percent_s: Option<f64>,
    /// When 99.5% were sold, which ends the run. The last single seats may stay for long.
    pub sold_out_s: Option<f64>,
    pub end_s: f64,
    /// When 90% of the buyers who got no seats had been warned by the room or had found nothing. At most `end_s`.
    pub hopeless_told_s: Option<f64>,
    /// Buyers who were warned that a seat is unlikely, and later held seats.
    pub warned_wrongly: u32,
    /// Requests of buyers without an admission that were refused with `NOT_ADMITTED`.
    pub unadmitted_refused: u32,
    /// The 99th percentile of how late the buyers' actions ran.
    pub late_p99_s: f64,
    /// The 99th percentile of the time from a hold or a turn until its reply.
    pub reply_p99_s: f64,
    /// Whether the machine was too slow for the compression, so that the figures are distorted.
    pub is_saturated: bool,
    /// Replies that a sale should not have, by reason.
    pub errors: BTreeMap<&'static str, u32>,
    /// Broken promises.
    pub faults: Vec<String>,
}

impl CrowdOutcome {
    pub fn success_percent(&self) -> f64 {
        100.0 * f64::from(self.holds) / f64::from(self.hold_requests.max(1))
    }

    pub fn found_nothing_percent(&self) -> f64 {
        100.0 * f64::from(self.found_nothing) / f64::from(self.admitted.max(1))
    }
}
