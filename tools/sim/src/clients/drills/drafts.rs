//! Takes a draft with relative times through an edit, a copy and its publication, and then follows the actions of its order.

use anyhow::{Result, ensure};
use earlybird_proto::{Reason, v1};

use super::Client;
use crate::clients::organiser::write_mask;
use crate::methods::message;
use crate::model::{to_time, wire_time};
use crate::world::DAY_MS;

impl Client {
    pub(super) async fn drill_drafts(&self) -> Result<()> {
        let (today, days) = (self.now_ms(), self.dice.between(1..=3));
        let seller = Some(message!(Seller { currency_code: "KRW".into() }));
        self.demand(v1::UpdateSellerRequest {
            seller,
            update_mask: write_mask(&["currency_code"]),
            request_id: self.dice.uuid(),
        })
        .await?;
        self.pause(1_500..=1_500).await;
        let relative =
            message!(RelativeTime { field: "refund_policy.close_time".into(), days: -(days as i32) });
        let terms = self.draft_spare_terms(2, today - DAY_MS).await?;
        let name = self
            .create_spare(v1::Performance {
                draft: true,
                currency_code: String::new(),
                relative_times: vec![relative],
                ..terms
            })
            .await?
            .name;
        let dates = vec![message!(ShowDate { performance: name.clone() })];
        let show = Some(message!(Show { title: "Draft".into(), dates }));
        let show = self
            .demand(v1::CreateShowRequest {
                show_id: self.draw_spare_id(),
                show,
                request_id: self.dice.uuid(),
            })
            .await?;

        let refund_close =
            |terms: &v1::Performance| terms.refund_policy.as_ref().and_then(|policy| policy.close_time);
        let follows = |terms: &v1::Performance| {
            terms.former_starts.is_empty()
                && to_time(refund_close(terms)).map(|at| at + days * DAY_MS) == to_time(terms.start_time)
        };
        let update = |performance, field| {
            message!(UpdatePerformanceRequest {
                performance: Some(performance),
                update_mask: write_mask(&[field]),
                request_id: self.dice.uuid(),
            })
        };
        let start_time = wire_time(today + self.dice.between(4..=9) * DAY_MS);
        self.demand_such(
            update(message!(Performance { name: name.clone(), start_time }), "start_time"),
            follows,
        )
        .await?;
        let (start_time, request_id) = (wire_time(today + 20 * DAY_MS), self.dice.uuid());
        let request = message!(CopyPerformanceRequest { name, start_time, request_id });
        let copy = self.demand_such(request.clone(), follows).await?;
        self.demand_such(request, |again| *again == copy).await?;

        let (performance, request_id) = (copy.name.clone(), self.dice.uuid());
        let hold =
            message!(HoldSeatsRequest { performance, buyer_id: "early".into(), seats: vec![0], request_id });
        self.demand_refusal(hold.clone(), Reason::PerformanceNotFound).await?;
        self.demand(update(message!(Performance { name: copy.name.clone() }), "draft")).await?;
        let is_published = |show: &v1::Show| show.dates.iter().map(|date| date.draft).eq([true, false]);
        self.demand_soon(v1::GetShowRequest { name: show.name }, is_published).await?;
        let name = self.demand(self.draft_payment(&self.demand(hold).await?, "")).await?.name;
        let actions =
            self.demand(v1::GetOrderRequest { name, with_actions: true }).await?.actions.unwrap_or_default();
        let refund = actions.lines.first().and_then(|line| line.refund.as_ref());
        ensure!(
            refund.is_some_and(|refund| refund.allowed && refund.close_time == refund_close(&copy)),
            "the refund must be open: {actions:?}"
        );
        Ok(())
    }
}
