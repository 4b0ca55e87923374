//! The guests and sign-in codes that one client may have. A client that is evicted from memory starts again with a full budget.

use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use governor::clock::Clock as _;
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use parking_lot::Mutex;
use quick_cache::sync::Cache;

use crate::settings::Settings;

const CLIENTS_MAX: usize = 100_000;
/// With a large budget, the shop remembers fewer clients.
const GUESTS_MAX: usize = 600_000;

#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum BudgetOwner {
    Client(IpAddr),
    /// For the guests that have signed in as this account, and go on under their own ids.
    Account(String),
}

/// Each guest id, and the time until which it can have a hold. A rate would not limit seats, because earlier guests go on holding.
type ActiveGuests = Arc<Mutex<Vec<(Box<str>, Instant)>>>;

pub(crate) struct Budgets {
    guests_max: usize,
    guests: Cache<BudgetOwner, ActiveGuests>,
    code_quota: Quota,
    /// By client, and by whether the browser has signed in before.
    codes: Cache<(IpAddr, bool), Arc<DefaultDirectRateLimiter>>,
}

impl Budgets {
    pub(crate) fn new(settings: &Settings) -> Self {
        let guests_max = usize::from(settings.guests_per_client_max.get());
        Self {
            guests_max,
            guests: Cache::new(CLIENTS_MAX.min(GUESTS_MAX / guests_max)),
            code_quota: Quota::per_hour(settings.codes_per_client_max),
            codes: Cache::new(CLIENTS_MAX),
        }
    }

    /// Counts a guest for at least this long. Returns false if the owner has too many others.
    pub(crate) fn count_guest(
        &self,
        owner: &BudgetOwner,
        guest: &str,
        now: Instant,
        lasts: Duration,
    ) -> bool {
        let Ok(active) =
            self.guests.get_or_insert_with(owner, || Ok::<_, Infallible>(ActiveGuests::default()));
        let mut active = active.lock();
        active.retain(|(_, until)| now < *until);
        if let Some((_, until)) = active.iter_mut().find(|(known, _)| **known == *guest) {
            *until = (now + lasts).max(*until);
        } else if active.len() < self.guests_max {
            active.push((guest.into(), now + lasts));
        } else {
            return false;
        }
        true
    }

    /// Counts a request for a code. The error is the time until the next one is allowed.
    pub(crate) fn count_code(&self, client: IpAddr, is_known: bool) -> Result<(), Duration> {
        let create = || Ok::<_, Infallible>(Arc::new(RateLimiter::direct(self.code_quota)));
        let Ok(limiter) = self.codes.get_or_insert_with(&(client, is_known), create);
        limiter.check().map_err(|refusal| refusal.wait_time_from(limiter.clock().now()))
    }
}

pub(crate) fn record_refusal(budget: &'static str) {
    metrics::counter!("earlybird_shop_budget_refusals_total", "budget" => budget).increment(1);
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[test]
    fn guest_keeps_its_place_while_it_is_active() {
        let (budgets, start) = (Budgets::new(&Settings::default()), Instant::now());
        let count = |client: u32, guest: u32, minute: u32| {
            let owner = BudgetOwner::Client(Ipv4Addr::from_bits(client).into());
            budgets.count_guest(&owner, &guest.to_string(), start + MINUTE * minute, MINUTE * 30)
        };
        assert_eq!((0..100).filter(|&guest| count(1, guest, 0)).count(), 6);
        assert_eq!([count(1, 0, 29), count(1, 6, 29), count(2, 6, 29)], [true, false, true]);
        assert_eq!((6..100).filter(|&guest| count(1, guest, 30)).count(), 5);
        assert_eq!([count(1, 0, 31), count(1, 1, 31)], [true, false]);
    }

    #[test]
    fn memory_is_bounded_and_a_busy_client_is_not_forgotten() {
        let (budgets, now) = (Budgets::new(&Settings::default()), Instant::now());
        let mut admitted = 0;
        for number in 0..2 * CLIENTS_MAX as u32 {
            let client = IpAddr::from(Ipv4Addr::from_bits(if number % 100 == 0 { 0 } else { number }));
            let is_counted =
                budgets.count_guest(&BudgetOwner::Client(client), &number.to_string(), now, MINUTE);
            admitted += usize::from(is_counted && client.is_unspecified());
            assert!(budgets.count_code(client, false).is_ok() || client.is_unspecified());
        }
        assert_eq!(admitted, 6);
        // The shards of a cache round their capacity up.
        assert!(budgets.guests.len().max(budgets.codes.len()) < CLIENTS_MAX * 101 / 100);
    }
}
