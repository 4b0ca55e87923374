//! The work after the last round: undoing what would keep the sale from settling, and reading everything once it has.

use earlybird_proto::v1::payment_difference::Kind;
use earlybird_proto::v1::reconcile_response::Event;
use earlybird_proto::{Reason, v1};
use tokio_util::sync::CancellationToken;

use super::caller::{Client, Gone, Step};
use super::{Crowd, Readers};
use crate::methods::{Request, Rpc, message};
use crate::sale::CODE_SET;
use crate::season::SEASON_PREFIX;
use crate::told::Call;

const PAGES_MAX: usize = 500;

/// Reads all pages of a list, and records them as one reply.
macro_rules! read_pages {
    ($client:expr, $request:expr, $items:ident) => {{
        let (request, sent) = ($request, $client.world().now());
        let mut page_request = request.clone();
        page_request.page_size = $client.dice.pick(&[3, 20, 0, 0]);
        let mut whole = $client.read_page(page_request.clone()).await?;
        for _ in 0..PAGES_MAX {
            if whole.next_page_token.is_empty() {
                break;
            }
            page_request.page_token = std::mem::take(&mut whole.next_page_token);
            let page = $client.read_page(page_request.clone()).await?;
            whole.$items.extend(page.$items);
            whole.next_page_token = page.next_page_token;
        }
        $client.record(request, sent, &whole);
    }};
}

impl Crowd {
    /// Ends the pauses that staff have left behind.
    pub(crate) async fn wrap_up(&self) {
        let has_sent =
            |is_such: fn(&Request) -> bool| self.told.lock().calls.iter().any(|call| is_such(&call.request));
        for index in (0..self.sale.performances.len())
            .filter(|_| has_sent(|request| matches!(request, Request::PauseSale(_))))
        {
            let client = self.hire("inspector", index);
            for _ in 0..5 {
                let answer = client
                    .insist(v1::ResumeSaleRequest {
                        performance: client.target(),
                        request_id: client.dice.uuid(),
                    })
                    .await;
                if answer.is_ok_and(|answer| {
                    answer.err().is_none_or(|failure| {
                        matches!(failure.reason, Reason::SaleNotPaused | Reason::PerformanceCancelled)
                    })
                }) {
                    break;
                }
            }
        }
        let client = self.hire("inspector", 0);
        if let (Ok(request), true) =
            (client.pause_room(false), has_sent(|request| matches!(request, Request::UpdateWaitingRoom(_))))
        {
            client.probe(None, || request.clone()).await.ok();
        }
        if has_sent(|request| matches!(request, Request::DisableReceiver(_))) {
            client
                .probe(None, || message!(PutReceiverRequest { receiver: self.sale.receiver.clone() }))
                .await
                .ok();
        }
    }

    /// Each node repairs the orders of its own performances.
    pub(crate) async fn reconcile(&self) {
        let (client, nodes) = (
            self.hire("inspector", 0),
            self.around.conditions.lock().list_remaining_nodes(self.around.world.nodes()),
        );
        for node in nodes {
            client.probe(Some(node), || client.draft_reconciliation(true)).await.ok();
        }
    }

    pub(crate) async fn inspect(&self, readers: Readers) {
        let inspect_performance =
            async |index| self.hire("inspector", index).inspect_performance().await.ok();
        let client = self.hire("inspector", 0);
        let performances =
            futures::future::join_all((0..self.sale.performances.len()).map(inspect_performance));
        let read_feed = self.hire("reader", 0).read_feed(CancellationToken::new(), false);
        let _ = tokio::join!(performances, client.inspect_house(), read_feed);
        readers.stop().await;
    }
}

impl Client {
    /// A page that fails is asked for again on the record, so that the checks judge the error.
    async fn read_page<R: Rpc + Clone>(&self, request: R) -> Step<R::Reply> {
        if let Ok(page) = self.peek(request.clone()).await {
            return Ok(page);
        }
        let (index, sent) = self.add_call(request.into(), self.world().now());
        if self.attempt(index, sent, None).await.read::<R::Reply>().is_ok() {
            self.told.lock().calls[index].attempts.clear();
        }
        Err(Gone)
    }

    pub(super) async fn list_orders(&self) -> Step {
        let mut list =
            message!(ListOrdersRequest { parent: self.target(), oldest_first: self.dice.roll(0.5) });
        match self.dice.below(8) {
            0 => list.buyer_id = self.dice.pick(&self.sale.buyers),
            1 => {
                list.states = vec![v1::order::State::Paid.into(), v1::order::State::PartiallyRefunded.into()]
            }
            2 => {
                list.channels =
                    vec![v1::SalesChannel::BoxOfficeCash.into(), v1::SalesChannel::Complimentary.into()]
            }
            3 => list.reference = "A-1".into(),
            _ => {}
        }
        read_pages!(self, list, orders);
        Ok(())
    }

    async fn inspect_performance(&self) -> Step {
        self.look_at_sale().await?;
        self.list_orders().await?;
        let (compare, compare_journals) = (self.dice.roll(0.3), self.dice.roll(0.15));
        self.ask(message!(GetReportRequest { performance: self.target(), compare, compare_journals }))
            .await?
            .ok();
        let order = self.recall(|board| &board.orders).map(|order| order.name).ok();
        let mut history = message!(ListHistoryRequest { parent: self.target() });
        match (self.dice.below(3), order) {
            (0, Some(order)) => history.parent = order,
            (1, _) => history.buyer_id = self.dice.pick(&self.sale.buyers),
            _ => history.seat = Some(self.draw_seat(&self.dice)),
        }
        read_pages!(self, history, changes);
        read_pages!(
            self,
            message!(ListTicketsRequest { parent: self.target(), without_codes: true }),
            tickets
        );
        let seat = self
            .recall(|board| &board.tickets)
            .ok()
            .map(|ticket| ticket.seat)
            .filter(|_| self.dice.roll(0.3));
        read_pages!(
            self,
            message!(ListCheckInsRequest {
                parent: self.target(),
                conflicts_only: self.dice.roll(0.2),
                seat
            }),
            scans
        );
        self.ask(v1::GetDoorStatusRequest { performance: self.target() }).await?.ok();
        self.refresh_table().await?;
        Ok(())
    }

    async fn inspect_house(&self) -> Step {
        if let Some(room) = &self.sale.room {
            let status = self.obtain(v1::GetWaitingRoomStatusRequest { name: room.name.clone() }).await?;
            self.expect(
                status.called <= status.entered && status.dates.len() < self.sale.performances.len(),
                || format!("I21: the room's status is {status:?}"),
            );
        }
        if !self.sale.codes.is_empty() {
            read_pages!(self, message!(ListAccessCodesRequest { parent: CODE_SET.into() }), access_codes);
        }
        if !self.sale.campaigns.is_empty() {
            let mut listed = self.obtain(message!(ListCampaignsRequest {})).await?.campaigns;
            listed.retain(|campaign| !campaign.name.contains(SEASON_PREFIX));
            self.expect(
                listed.iter().map(|told| &told.name).eq(self.sale.campaigns.iter().map(|sent| &sent.name)),
                || format!("I14: the campaigns are {listed:?}"),
            );
            read_pages!(
                self,
                message!(ListCouponsRequest { member_id: self.dice.pick(&self.sale.buyers) }),
                coupons
            );
        }
        if self.dice.roll(0.2) {
            let listed = self.obtain(message!(ListMembersRequest { grade: "vip".into() })).await?.members;
            self.expect(
                listed.iter().all(|member| self.sale.grades.get(&member.member_id) == Some(&member.grade)),
                || format!("members: the list is {listed:?}"),
            );
            self.ask(v1::ListTicketKeysRequest {}).await?.ok();
        }
        if self.dice.roll(0.4) { self.compare_settled_books().await } else { Ok(()) }
    }

    /// Once the sale has settled, a reconciliation finds only the refunds that staff have made by hand, and refunds that were refused.
    async fn compare_settled_books(&self) -> Step {
        let (index, sent) = self.add_call(self.draft_reconciliation(false).into(), self.world().now());
        self.attempt(index, sent, None).await;
        let told = self.told.lock();
        for response in told.calls[index].attempts[0].replies::<v1::ReconcileResponse>() {
            let Some(Event::Difference(found)) = response.event else { continue };
            // The provider may still pay a refund that an operator has ended.
            let ends_refund =
                |call: &Call| matches!(&*call.request, Request::EndRefund(sent) if sent.name == found.order);
            let is_expected = told.refunded_by_hand.contains(&found.payment_key)
                || told.calls.iter().any(ends_refund)
                || matches!(
                    found.kind(),
                    Kind::RefundRefused | Kind::BankRefundFailed | Kind::NotCompared | Kind::Disputed
                );
            let is_deposit = found.payment_key.contains("virtual-account");
            self.expect(is_expected || is_deposit, || {
                format!("reports: the books agree, but a reconciliation finds {found:?}")
            });
        }
        Ok(())
    }
}
