//! Sends changes to a receiver that always gives one status, and requires the documented tries, pauses and states.

use anyhow::{Result, ensure};
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::delivery::State;
use earlybird_proto::{Reason, names, v1};

use super::Client;
use crate::methods::message;
use crate::model::wire_span;
use crate::receiver::{SIGNING_KEYS, STATUS_PATH, write_secret};
use crate::world::DAY_MS;

/// Hosts that a receiver must not have, each beside the nearest one that it may have. Nothing is sent to them.
const HOSTS: [[&str; 2]; 6] = [
    ["10.255.255.255", "11.0.0.0"],
    ["172.31.0.1", "172.32.0.1"],
    ["100.64.0.1", "100.63.0.1"],
    ["[::ffff:192.168.0.1]", "[::ffff:192.169.0.1]"],
    ["[2001:db8::1]", "[2001:db9::1]"],
    ["user@mails.invalid", "mails.invalid"],
];

impl Client {
    pub(super) async fn drill_webhooks(&self) -> Result<()> {
        let (name, status, tries_max) = (
            names::of_receiver(self.draw_spare_id()),
            self.dice.pick(&[400, 410, 429, 500, 503]),
            2 + self.dice.below(2),
        );
        let put = |host: &str, status: u16, key: usize| {
            let (url, types) = (format!("https://{host}{STATUS_PATH}{status}"), vec![Type::Blocked.into()]);
            let receiver = message!(Receiver {
                name: name.clone(),
                url,
                types,
                tries_max,
                secret: write_secret(SIGNING_KEYS[key])
            });
            v1::PutReceiverRequest { receiver: Some(receiver), previous_secret_ttl: wire_span(DAY_MS) }
        };
        let [private, public] = self.dice.pick(&HOSTS);
        self.demand_refusal(put(private, status, 0), Reason::InvalidField).await?;
        self.demand(put(public, status, 0)).await?;
        self.demand_such(put("mails.invalid", status, 1), |told| told.previous_secret_expire_time.is_some())
            .await?;
        self.demand_such(v1::TestReceiverRequest { name: name.clone() }, |told| {
            !told.accepted && told.answer.starts_with(&status.to_string())
        })
        .await?;
        let performance = self.create_spare(self.draft_spare_terms(2, self.now_ms()).await?).await?.name;
        self.pause(3_000..=3_000).await;
        for seat in 0..2 {
            self.demand(v1::BlockSeatsRequest {
                performance: performance.clone(),
                seats: vec![seat],
                request_id: self.dice.uuid(),
            })
            .await?;
        }
        let list =
            |state: State| message!(ListDeliveriesRequest { parent: name.clone(), state: state.into() });
        let is_first = |told: &v1::Delivery| told.sent.as_ref().is_some_and(|sent| sent.seats == [0]);
        let mut skipped = Vec::new();
        if status == 410 {
            let is_disabled = |told: &v1::Receiver| told.name == name && !told.disabled_reason.is_empty();
            self.demand_soon(v1::ListReceiversRequest {}, |list| list.receivers.iter().any(is_disabled))
                .await?;
        } else if matches!(status, 400 | 500) {
            let are_given_up = |list: &v1::ListDeliveriesResponse| {
                list.deliveries.len() == 2 && list.deliveries.iter().all(|told| told.tries == tries_max)
            };
            skipped = self.demand_soon(list(State::Skipped), are_given_up).await?.deliveries;
        } else {
            let is_kept = |list: &v1::ListDeliveriesResponse| matches!(&*list.deliveries, [told] if is_first(told) && told.tries > tries_max);
            skipped = self.demand_soon(list(State::Failed), is_kept).await?.deliveries;
            let times = self.around.receiver.list_drilled_times(&skipped[0].change);
            ensure!(
                times[times.len() - 1] - times[0] >= 2_000 || self.sale.profile.rebalances,
                "a change is tried at {times:?} ms"
            );
            self.attempt_until_final(v1::SkipDeliveryRequest {
                name: name.clone(),
                change: skipped[0].change.clone(),
            })
            .await;
        }
        self.demand_such(put("mails.invalid", 204, 1), |told| told.disabled_reason.is_empty()).await?;
        self.demand_soon(list(State::Delivered), |list| list.deliveries.len() == 2 - skipped.len()).await?;
        for told in skipped {
            self.demand(v1::ReplayDeliveryRequest { name: name.clone(), change: told.change }).await?;
        }
        self.demand_soon(list(State::Delivered), |list| {
            list.deliveries.len() == 2 && list.deliveries.iter().any(is_first)
        })
        .await?;
        self.demand_such(list(State::Skipped), |list| list.deliveries.is_empty()).await.map(drop)
    }
}
