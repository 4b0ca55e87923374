//! Mail during an on-sale whose owner node is killed.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::v1::members_client::MembersClient;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::{ImportMembersRequest, ListOrdersRequest, Member, MemberContact, Order, order};

use super::Cluster;
use super::burst::{HOLD_TTL, MISSED, check, kill_owner};
use super::faults::Victim;
use crate::chaos::eventually;
use crate::chaos::house::connect;
use crate::chaos::sale::count_buyers;
use crate::mail::smtp_server::Inbox;
use crate::support::choose_size;

/// The mail server of the tests is slow, so in the small case only some buyers have an address.
fn has_address(buyer_number: u32) -> bool {
    buyer_number.is_multiple_of(choose_size(8, 1))
}

async fn list_paid_orders(cluster: &Cluster) -> Vec<Order> {
    let mut client = OrdersClient::new(connect(&cluster.sites[0].endpoint()));
    let states = vec![order::State::Paid.into()];
    let mut request = ListOrdersRequest {
        parent: "performances/mailed".into(),
        states,
        page_size: 1_000,
        ..Default::default()
    };
    let mut orders = Vec::new();
    loop {
        let page = client.list_orders(request.clone()).await.expect("a page").into_inner();
        orders.extend(page.orders);
        if page.next_page_token.is_empty() {
            return orders;
        }
        request.page_token = page.next_page_token;
    }
}

/// The buyer ids of `rush` differ from run to run, so its first order tells them.
async fn add_contacts(cluster: &Cluster) {
    let buyer = eventually("an order is paid", async || list_paid_orders(cluster).await.pop()).await.buyer_id;
    let (run, _) = buyer.split_once('-').expect("a run and a number");
    let member = |number| Member {
        member_id: format!("{run}-{number}"),
        contact: Some(MemberContact { email: format!("{run}-{number}@example.com"), ..Default::default() }),
        ..Default::default()
    };
    let members = (0..=count_buyers()).filter(|number| has_address(*number)).map(member).collect();
    let messages = tokio_stream::once(ImportMembersRequest { members });
    let imported = MembersClient::new(connect(&cluster.sites[0].endpoint())).import_members(messages).await;
    imported.expect("it is taken").into_inner().message().await.expect("it is stored");
}

#[tokio::test(flavor = "multi_thread")]
async fn every_paid_order_is_confirmed_although_its_owner_is_killed() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let Some(mut inbox) = Inbox::reserve() else { return };
    inbox.start(&[]).await;
    let mut victim = Victim::on_one_network().await.with(|cluster| {
        let cluster = cluster.manual().with("MAIL__SMTP_URL", &format!("smtp://{}", inbox.address));
        cluster.with("MAIL__FROM", "tickets@hall.example").with("MAIL__TIMEOUT", "5s")
    });
    victim.start_uneven().await;
    victim.cluster.client(0).create("mailed", HOLD_TTL).await;
    check(&mut victim, "mailed", MISSED, async |sale| {
        add_contacts(sale.cluster()).await;
        eventually("mail flows", async || (!inbox.unread.lock().is_empty()).then_some(())).await;
        kill_owner(sale).await;
    })
    .await;

    let mut orders = list_paid_orders(&victim.cluster).await;
    orders.retain(|order| {
        let (_, number) = order.buyer_id.split_once('-').expect("a run and a number");
        has_address(number.parse().expect("a number"))
    });
    let mut message_ids = BTreeMap::<_, BTreeSet<_>>::new();
    for order in &orders {
        let subject = format!("Your booking {}:", order.booking_reference);
        let mail = inbox.take(&format!("{}@example.com", order.buyer_id), &subject).await;
        assert!(mail.read_file(".pdf").is_some());
        inbox.unread.lock().push(mail);
    }
    for mail in inbox.unread.lock().iter().filter(|mail| mail.headers["subject"].starts_with("Your booking"))
    {
        message_ids
            .entry(mail.headers["subject"].clone())
            .or_default()
            .insert(mail.headers["message-id"].clone());
    }
    assert!(!orders.is_empty() && message_ids.values().all(|ids| ids.len() == 1));
    victim.stop().await;
}
