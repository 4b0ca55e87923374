//! Sheds load by priority. Each priority has places of its own, so new visitors can take only a small share of the shop and the node.

use std::pin::pin;
use std::time::Duration;

use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;

/// Requests of one priority that wait for a place.
const WAITING_MAX: usize = 1_024;
/// A slower request waits for another server, and must not keep the place from pages that do not need it.
const PLACE_KEPT_MAX: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub(crate) enum Priority {
    Payment,
    /// The pages of a hold or an order, and the next step of anything else that a buyer has begun.
    Checkout,
    Visitor,
}

impl Priority {
    /// `path` is that of a route.
    pub(crate) fn of_request(is_post: bool, path: &str, has_offer: bool) -> Self {
        match (is_post, path.split('/').nth(1).unwrap_or_default()) {
            (true, "pay" | "contact") | (_, "paid" | "returned" | "payment" | "cancel-payment") => {
                Self::Payment
            }
            (_, "" | "events" | "shows" | "queue") | (false, "ballots" | "record") => Self::Visitor,
            (_, "feed.json" | "sitemap.xml" | "robots.txt") => Self::Visitor,
            _ if path == "/sign-in" || path == "/performances/{performance}" && !has_offer => Self::Visitor,
            _ => Self::Checkout,
        }
    }
}

/// By priority.
pub(crate) struct RequestQueues([RequestQueue; 3]);

struct RequestQueue {
    places: Semaphore,
    waiting: Semaphore,
    wait_max: Duration,
}

pub(crate) struct RequestPlace<'q> {
    _permit: SemaphorePermit<'q>,
}

impl RequestQueues {
    pub(crate) fn new(visits_max: usize) -> Self {
        Self([(16, 10), (4, 10), (1, 2)].map(|(factor, wait_s)| RequestQueue {
            places: Semaphore::new(factor * visits_max),
            waiting: Semaphore::new(WAITING_MAX),
            wait_max: Duration::from_secs(wait_s),
        }))
    }

    /// None if the request is shed.
    pub(crate) async fn wait_for_place(&self, priority: Priority) -> Option<RequestPlace<'_>> {
        let queue = &self.0[priority as usize];
        if let Ok(_waiting) = queue.waiting.try_acquire()
            && let Ok(Ok(permit)) = timeout(queue.wait_max, queue.places.acquire()).await
        {
            return Some(RequestPlace { _permit: permit });
        }
        metrics::counter!("earlybird_shop_shed_total", "priority" => <&str>::from(priority)).increment(1);
        None
    }
}

impl RequestPlace<'_> {
    pub(crate) async fn run<T>(self, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        if let Ok(done) = timeout(PLACE_KEPT_MAX, &mut work).await {
            return done;
        }
        drop(self);
        work.await
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;

    use super::*;
    use crate::routes::ROUTES;

    #[test]
    fn no_page_of_a_hold_or_an_order_is_a_visitors() {
        for route in
            ROUTES.iter().filter(|route| route.path.contains("{hold}") || route.path.contains("order"))
        {
            assert_ne!(
                Priority::of_request(route.is_post, route.path, false),
                Priority::Visitor,
                "{}",
                route.path
            );
        }
        assert_eq!(
            [false, true].map(|has_offer| Priority::of_request(
                false,
                "/performances/{performance}",
                has_offer
            )),
            [Priority::Visitor, Priority::Checkout]
        );
    }

    #[tokio::test]
    async fn full_queue_of_visitors_sheds_visitors_only() {
        let queues = RequestQueues::new(1);
        let _working = queues.wait_for_place(Priority::Visitor).await;
        let mut waiting =
            Vec::from_iter((0..WAITING_MAX).map(|_| Box::pin(queues.wait_for_place(Priority::Visitor))));
        assert!(waiting.iter_mut().all(|visitor| visitor.now_or_never().is_none()));
        let is_served =
            |priority| queues.wait_for_place(priority).now_or_never().map(|place| place.is_some());
        assert_eq!(
            [Priority::Payment, Priority::Checkout, Priority::Visitor].map(is_served),
            [Some(true), Some(true), Some(false)]
        );
    }

    #[tokio::test]
    async fn slow_request_gives_up_its_place() {
        let queues = RequestQueues::new(1);
        let place = queues.wait_for_place(Priority::Visitor).await.unwrap();
        assert!(place.run(queues.0[Priority::Visitor as usize].places.acquire()).await.is_ok());
    }
}
