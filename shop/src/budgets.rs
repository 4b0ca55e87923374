//! The guests and sign-in codes that one client may have. A client that is evicted from memory starts again with a full budget.

use std::convert::Infallible;
use std::net::IpAddr;
use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

use governor::clock::Clock as _;
use governor::{DefaultDirectRateLimiter, Quota, RateLimiter};
use quick_cache::sync::Cache;
use tokio::sync::Mutex;

use crate::node::Outcome;
use crate::settings::Settings;

const CLIENTS_MAX: usize = 100_000;
/// With a large budget, the shop remembers fewer clients.
const GUESTS_MAX: usize = 600_000;
/// One request asks the node about this many guests at most.
const IDLE_CHECKS_MAX: usize = 6;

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
        let guests_max = settings.guests_per_client_max;
        Self {
            guests_max,
            guests: Cache::new(CLIENTS_MAX.min(GUESTS_MAX / guests_max)),
            code_quota: Quota::per_hour(
                settings.codes_per_client_max.try_into().expect("the settings are checked"),
            ),
            codes: Cache::new(CLIENTS_MAX),
        }
    }

    /// Counts a guest for at least this long. Returns false if the owner has too many others. A guest whose time is over makes room only
    /// if it `is_idle`, because an offer, a deposit or a pause keeps seats for longer than a hold.
    pub(crate) async fn count_guest<F: Future<Output = Outcome<bool>>>(
        &self,
        owner: &BudgetOwner,
        guest: &str,
        time: Range<Instant>,
        is_idle: impl Fn(String) -> F,
    ) -> Outcome<bool> {
        let Ok(guests) =
            self.guests.get_or_insert_with(owner, || Ok::<_, Infallible>(ActiveGuests::default()));
        let mut guests = guests.lock().await;
        if let Some((_, until)) = guests.iter_mut().find(|(known, _)| **known == *guest) {
            *until = time.end.max(*until);
            return Ok(true);
        }
        if guests.len() < self.guests_max {
            guests.push((guest.into(), time.end));
            return Ok(true);
        }
        for (other, until) in
            guests.iter_mut().filter(|(_, until)| *until <= time.start).take(IDLE_CHECKS_MAX)
        {
            let has_left = is_idle(other.to_string()).await?;
            *until = time.end;
            if has_left {
                *other = guest.into();
                return Ok(true);
            }
        }
        Ok(false)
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
    use std::future::ready;
    use std::net::Ipv4Addr;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[tokio::test]
    async fn guest_keeps_its_place_while_it_has_a_token_or_a_claim() {
        let (budgets, start) = (Budgets::new(&Settings::default()), Instant::now());
        let count = async |client: u32, guests: Range<u32>, minute: u32| {
            let (owner, mut admitted) = (BudgetOwner::Client(Ipv4Addr::from_bits(client).into()), 0);
            for guest in guests {
                let time = start + MINUTE * minute..start + MINUTE * (minute + 30);
                admitted += u32::from(
                    budgets
                        .count_guest(&owner, &guest.to_string(), time, |other| ready(Ok(other != "1")))
                        .await
                        .unwrap(),
                );
            }
            admitted
        };
        assert_eq!(count(1, 0..100, 0).await, 6);
        assert_eq!([count(1, 0..1, 29).await, count(1, 6..7, 29).await, count(2, 6..7, 29).await], [1, 0, 1]);
        assert_eq!(count(1, 6..100, 30).await, 4);
        assert_eq!([count(1, 0..2, 31).await, count(1, 2..6, 31).await], [2, 0]);
    }

    #[tokio::test]
    async fn guest_whose_claims_are_unknown_keeps_its_place() {
        let budgets = Budgets::new(&Settings { guests_per_client_max: 1, ..Settings::default() });
        let (owner, now) = (BudgetOwner::Client(Ipv4Addr::LOCALHOST.into()), Instant::now());
        let count = async |guest: &str, is_idle: Outcome<bool>| {
            budgets.count_guest(&owner, guest, now..now, |_| ready(is_idle.clone())).await.ok()
        };
        assert_eq!(count("first", Ok(true)).await, Some(true));
        assert_eq!(count("second", Err(tonic::Status::unavailable("").into())).await, None);
        assert_eq!(count("second", Ok(true)).await, Some(true));
    }

    #[tokio::test]
    async fn memory_is_bounded_and_a_busy_client_is_not_forgotten() {
        let (budgets, now) = (Budgets::new(&Settings::default()), Instant::now());
        let mut admitted = 0;
        for number in 0..2 * CLIENTS_MAX as u32 {
            let client = IpAddr::from(Ipv4Addr::from_bits(if number % 100 == 0 { 0 } else { number }));
            let is_counted = budgets
                .count_guest(&BudgetOwner::Client(client), &number.to_string(), now..now + MINUTE, |_| {
                    ready(Ok(true))
                })
                .await
                .unwrap();
            admitted += usize::from(is_counted && client.is_unspecified());
            assert!(budgets.count_code(client, false).is_ok() || client.is_unspecified());
        }
        assert_eq!(admitted, 6);
        // The shards of a cache round their capacity up.
        assert!(budgets.guests.len().max(budgets.codes.len()) < CLIENTS_MAX * 101 / 100);
    }
}
