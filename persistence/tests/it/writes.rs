//! One write of each kind, for the tests of storage faults. Each write has a number, and touches only rows of its own.

use bytes::Bytes;
use earlybird_persistence::*;

use crate::coupons::NOW;
use crate::support::{self, Writer};
use crate::waiting_rooms;

pub(crate) const KINDS: [&str; 24] = [
    "journal",
    "order",
    "snapshot",
    "venue",
    "performance",
    "show",
    "admin call",
    "member",
    "erasure",
    "campaign",
    "end of campaign",
    "coupon",
    "coupon reservation",
    "job",
    "job taken",
    "job cancelled",
    "provider webhook",
    "webhook receiver",
    "webhook progress",
    "difference",
    "node",
    "waiting room",
    "room settings",
    "room batch",
];

const LATER: UnixMillis = UnixMillis(NOW.0 + 60_000);

type Outcome = Result<(), Box<dyn std::error::Error>>;

pub(crate) struct Write<'a> {
    store: &'a dyn Store,
    kind: &'a str,
    number: u64,
    id: String,
}

impl<'a> Write<'a> {
    pub(crate) fn new(store: &'a dyn Store, kind: &'a str, number: u64) -> Self {
        Self { store, kind, number, id: format!("w{number}") }
    }

    /// Stores the rows that the write builds on.
    pub(crate) async fn prepare(&self, writer: Writer) -> Outcome {
        let before: &[&str] = match self.kind {
            "snapshot" => &["journal"],
            "performance" => &["venue"],
            "erasure" => &["member"],
            "end of campaign" | "coupon" => &["campaign"],
            "coupon reservation" => &["campaign", "coupon"],
            "job taken" | "job cancelled" => &["job"],
            "webhook progress" => &["webhook receiver"],
            "room settings" | "room batch" => &["waiting room"],
            _ => &[],
        };
        for kind in before {
            Write::new(self.store, kind, self.number).run(writer).await?;
        }
        Ok(())
    }

    pub(crate) async fn run(&self, writer: Writer) -> Outcome {
        let (store, id) = (self.store, self.id.as_str());
        let request_id = RequestId(u128::from(self.number).to_be_bytes());
        match self.kind {
            "journal" => store.append(&writer.batch(id, 1, 3)).await?,
            "order" => {
                let orders = vec![support::order(id, 1, 1)];
                store.append(&AppendBatch { orders, ..writer.seats(id, 1, &[(1, 7), (1, 8)]) }).await?;
            }
            "snapshot" => {
                let row =
                    SnapshotRow { performance: id.into(), ..crate::snapshots::snapshot(writer, 3, "s") };
                store.put_snapshot(&row, writer.run).await?;
            }
            "venue" => drop(store.create_venue(&NewVenue { request_id, ..support::venue(id, 0, 1) }).await?),
            "performance" => {
                let new = NewPerformance { request_id, ..support::performance(id, id, 0, 1) };
                store.create_performance(&new).await?;
            }
            "show" => {
                let request = ChangeRequest { id: request_id, fingerprint: Fingerprint(1), at: NOW };
                let body = Bytes::from_static(b"show");
                store.change_show(&ShowChange { id: id.into(), request, follows: None, body }).await?;
            }
            "admin call" => store.add_admin_call(&self.admin_call()).await?,
            "member" => {
                let member = MemberRow { id: id.into(), grade: None, birth: None, updated_at: NOW };
                store.put_members(&[member], "admin:test").await?;
            }
            "erasure" => {
                store.erase_person(&id.into(), &new_alias(uuid::Uuid::new_v4()), &"job".into()).await?
            }
            "campaign" => {
                store.create_campaign(&NewCampaign { request_id, ..crate::coupons::campaign(id, 0) }).await?;
            }
            "end of campaign" => {
                let request = ChangeRequest { id: request_id, fingerprint: Fingerprint(1), at: NOW };
                let campaign = NewCampaign { ends_at: Some(LATER), ..crate::coupons::campaign(id, 0) };
                let row = earlybird_persistence::CampaignRow { campaign, issued: 0, updated_at: LATER };
                store.update_campaign(&request, &row, crate::coupons::NOW, b"").await?;
            }
            "coupon" => drop(store.issue_coupons(&self.issue_batch()).await?),
            "coupon reservation" => {
                let coupon = store.list_coupons(&id.into(), None, 1).await?[0].id;
                let token = HoldToken { performance: id.into(), hold: HoldId(1) };
                store.reserve_coupon(coupon, &id.into(), &token, NOW).await?;
            }
            "job" => {
                let (kind, arguments) = (id.into(), "{}".into());
                store
                    .create_job(&NewJob { id: id.into(), kind, arguments, request: None, created_at: NOW })
                    .await?;
            }
            "job taken" => drop(store.take_job(&[id], &"node-a".into(), NOW, LATER, None).await?),
            "job cancelled" => drop(store.cancel_job(&id.into(), NOW).await?),
            "provider webhook" => {
                let (transmission_id, performance) = (id.into(), id.into());
                store
                    .take_webhook(&WebhookRow {
                        transmission_id,
                        performance,
                        order: OrderId(1),
                        received_at: NOW,
                    })
                    .await?;
            }
            "webhook receiver" => {
                let receiver = ReceiverRow { id: id.into(), revision: 0, body: Bytes::from_static(b"url") };
                store.put_receiver(&receiver, "start").await?;
            }
            "webhook progress" => {
                let receivers = store.receivers().await?;
                let receiver = receivers.iter().find(|row| row.id.as_str() == id).unwrap();
                store.save_progress((&receiver.id, receiver.revision), "next", &[self.delivery()]).await?;
            }
            "difference" => store.put_difference(&self.difference()).await?,
            "node" => drop(store.join(&crate::cluster::node(id), crate::cluster::LONG).await?),
            "waiting room" => drop(store.create_waiting_room(&waiting_rooms::room(id, "")).await?),
            "room settings" => drop(store.update_waiting_room(self.room_log().await?, 1, b"second").await?),
            "room batch" => {
                let batch = waiting_rooms::batch(1, &["ann"]);
                waiting_rooms::append(store, writer, self.room_log().await?, &batch).await?;
            }
            other => panic!("unknown kind {other}"),
        }
        Ok(())
    }

    pub(crate) async fn is_stored(&self) -> Result<bool, StoreError> {
        let (store, id) = (self.store, self.id.as_str());
        let coupon = async || Ok::<_, StoreError>(store.list_coupons(&id.into(), None, 1).await?.pop());
        let job_state = async || Ok::<_, StoreError>(store.job(&id.into()).await?.map(|job| job.state));
        Ok(match self.kind {
            "journal" => store.journal(&id.into(), Sequence(0), 10).await?.len() == 3,
            "order" => store.order(&id.into(), OrderId(1)).await?.is_some(),
            "snapshot" => store.latest_snapshot(&id.into()).await?.is_some(),
            "venue" => store.venue(&id.into()).await?.is_some(),
            "performance" => store.performance(&id.into()).await?.is_some(),
            "show" => store.show(&id.into()).await?.is_some(),
            "admin call" => {
                store.list_admin_calls(None, 1_000).await?.iter().any(|(_, call)| &*call.caller == id)
            }
            "member" => store.member(&id.into()).await?.is_some(),
            "erasure" => store.member(&id.into()).await?.is_none(),
            "campaign" => store.campaign(&id.into()).await?.is_some(),
            "end of campaign" => {
                store.campaign(&id.into()).await?.is_some_and(|row| row.campaign.ends_at.is_some())
            }
            "coupon" => coupon().await?.is_some(),
            "coupon reservation" => coupon().await?.is_some_and(|row| row.state == CouponState::Reserved),
            "job" => job_state().await?.is_some(),
            "job taken" => job_state().await? == Some(JobState::Running),
            "job cancelled" => job_state().await? == Some(JobState::Cancelled),
            "provider webhook" => {
                store.open_webhooks(None, 1_000).await?.iter().any(|row| &*row.transmission_id == id)
            }
            "webhook receiver" => store.receivers().await?.iter().any(|row| row.id.as_str() == id),
            "webhook progress" => {
                !store.list_deliveries(&id.into(), DeliveryState::Failed, None, 1).await?.is_empty()
            }
            "difference" => store.difference(id).await?.is_some(),
            "node" => store.view().await?.nodes.iter().any(|node| node.id.as_str() == id),
            "waiting room" => store.waiting_room(&id.into()).await?.is_some(),
            "room settings" => store.waiting_room(&id.into()).await?.is_some_and(|room| room.version == 2),
            "room batch" => store.room_batches(self.room_log().await?, Sequence(0)).await?.len() == 1,
            other => panic!("unknown kind {other}"),
        })
    }

    async fn room_log(&self) -> Result<RoomLogId, StoreError> {
        Ok(self.store.waiting_room(&self.id.as_str().into()).await?.unwrap().log)
    }

    fn admin_call(&self) -> AdminCallRow {
        AdminCallRow {
            called_at: NOW,
            caller: self.id.as_str().into(),
            address: "::1".into(),
            method: "Orders/RefundOrder".into(),
            request: "".into(),
            outcome: "OK".into(),
        }
    }

    fn issue_batch(&self) -> IssueBatch {
        let wish = IssueWish {
            member: self.id.as_str().into(),
            occasion: "test".into(),
            request: None,
            expires_at: LATER,
            is_allowed: true,
            reuses_unused: false,
            by: "admin:test".into(),
        };
        IssueBatch { campaign: self.id.as_str().into(), wishes: vec![wish], now: NOW, due_at: NOW }
    }

    fn delivery(&self) -> DeliveryRow {
        DeliveryRow {
            performance: self.id.as_str().into(),
            sequence: Sequence(1),
            part: 0,
            state: DeliveryState::Failed,
            tries: 1,
            answer: "500".into(),
            tried_at: NOW,
        }
    }

    fn difference(&self) -> DifferenceRow {
        DifferenceRow {
            payment_key: self.id.as_str().into(),
            order_reference: "carmen-1-3".into(),
            order: None,
            kind: "CAPTURED_WITHOUT_ORDER".into(),
            ours_minor: 0,
            theirs_minor: 1_000,
            provider_code: "".into(),
            found_at: NOW,
            closure: None,
        }
    }
}
