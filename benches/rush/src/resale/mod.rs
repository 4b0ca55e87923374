//! Sells out a house through the payment provider, and then resells a part of it to waiting groups.

mod offers;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::{self, change::Type};
use futures::future::BoxFuture;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use tonic::{Response, Status};

use crate::check::others;
use crate::command::Names;
use crate::connect::{Dialer, Wire, admin, catalog, orders, seating, waitlist};
use crate::house::until_reachable;
use crate::ids::{Buyer, Serial};
use crate::sellout;

const IN_FLIGHT: usize = 32;
/// The sizes of orders and of groups, in turn.
const SIZES: [u32; 7] = [2, 2, 4, 1, 2, 3, 2];
/// Every so many offers, one is given back.
const DECLINED_EVERY: usize = 10;
const PATIENCE: Duration = Duration::from_secs(120);

#[derive(Clone, Debug)]
pub struct ResaleOptions {
    pub endpoint: String,
    /// An administrator's JWT.
    pub token: Option<String>,
    pub plan: PathBuf,
    /// The least number of seats that are listed.
    pub seats: u32,
    pub groups: u32,
    /// The URL of the provider's simulator.
    pub simulator: String,
    pub is_stripe: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ResaleReport {
    pub seats_sold: usize,
    pub seats_listed: usize,
    pub seats_resold: usize,
    pub offers: usize,
    pub captured_minor: i64,
    pub payouts_minor: i64,
    pub faults: Vec<String>,
}

struct Market {
    wire: Wire,
    names: Names,
}

/// Runs it until all sellers are paid. The future is boxed so that it is compiled only here.
///
/// # Errors
/// When an option is wrong, or the node cannot be reached or refuses a step.
pub fn run(options: ResaleOptions) -> BoxFuture<'static, anyhow::Result<ResaleReport>> {
    Box::pin(resell(options))
}

async fn resell(options: ResaleOptions) -> anyhow::Result<ResaleReport> {
    ensure!(options.seats > 0 && options.groups > 0, "--seats and --groups: at least 1 is needed");
    let wire = Dialer::new(std::slice::from_ref(&options.endpoint), options.token.as_deref())?.channel(0);
    let plan = std::fs::read(&options.plan)
        .with_context(|| format!("--plan: {} cannot be read", options.plan.display()))?;
    let venue =
        sellout::import(&wire, v1::ImportVenueRequest { seating_plan: plan.into(), ..Default::default() })
            .await?;
    ensure!(
        options.seats <= venue.capacity / 2,
        "--seats: at most half of the {} seats are accepted",
        venue.capacity
    );
    let market =
        Market { names: sellout::open_sale(&wire, &venue.name).await?.with_tokens(options.is_stripe), wire };
    let seats = market.read_seats(&venue.name).await?;
    let sold = market.sell_out(&seats).await.context("the house was not sold out")?;
    let mut report = ResaleReport {
        seats_sold: sold.iter().map(|order| order.seats.len()).sum(),
        ..ResaleReport::default()
    };
    report.captured_minor = sold.iter().map(|order| order.amount_minor).sum();
    market.allow_resale().await?;
    market.join_groups(&seats, &sold, options.groups).await.context("a group could not join")?;

    // The sellers are spread evenly over the house.
    let is_seller = |(order, seats_before): &(&v1::Order, usize)| {
        let is_due = report.seats_listed * report.seats_sold <= *seats_before * options.seats as usize;
        report.seats_listed += if is_due { order.seats.len() } else { 0 };
        is_due
    };
    let counted = sold.iter().scan(0, |sum, order| {
        *sum += order.seats.len();
        Some((order, *sum))
    });
    let sellers: Vec<v1::Order> = counted.filter(is_seller).map(|(order, _)| order.clone()).collect();
    let listed = call_all(sellers.iter().map(|order| market.list(order)).collect())
        .await
        .context("a seat was not listed")?;
    let changes = market.take_offers(&mut report).await.context("an offer was not taken")?;

    let resold: BTreeSet<u32> = changes
        .iter()
        .filter(|change| change.r#type() == Type::Resold)
        .flat_map(|change| change.seats.clone())
        .collect();
    let lines = listed.iter().flat_map(|order| &order.resales).filter(|line| resold.contains(&line.seat));
    (report.seats_resold, report.payouts_minor) = (resold.len(), lines.map(|line| line.payout_minor).sum());
    report.faults = offers::check_offers(&seats, &changes);
    report.faults.extend(market.compare_books(&options.simulator, &report).await?);
    let violations = sellout::find_violations(&market.wire, &market.names).await?;
    report.faults.extend(violations.iter().map(|id| format!("the audit found {id} violated")));
    Ok(report)
}

/// The replies in the order of the calls.
async fn call_all<T>(calls: Vec<impl Future<Output = Result<T, Status>>>) -> Result<Vec<T>, Status> {
    stream::iter(calls).buffered(IN_FLIGHT).try_collect().await
}

pub(crate) fn draw_request_id() -> String {
    uuid::Uuid::new_v4().to_string()
}

impl Market {
    fn performance(&self) -> String {
        self.names.performance().to_owned()
    }

    async fn read_seats(&self, venue: &str) -> anyhow::Result<Vec<v1::Seat>> {
        let (mut request, mut seats) = (
            v1::ListSeatsRequest { parent: venue.into(), page_size: 10_000, ..Default::default() },
            Vec::new(),
        );
        loop {
            let page = catalog(&self.wire)
                .list_seats(request.clone())
                .await
                .context("the seats cannot be read")?
                .into_inner();
            seats.extend(page.seats);
            if page.next_page_token.is_empty() {
                return Ok(seats);
            }
            request.page_token = page.next_page_token;
        }
    }

    /// Wheelchair places and their companion seats are blocked, since no group is offered them.
    async fn sell_out(&self, seats: &[v1::Seat]) -> anyhow::Result<Vec<v1::Order>> {
        let (apart, ordinary): (Vec<&v1::Seat>, Vec<_>) =
            seats.iter().partition(|seat| seat.wheelchair || seat.companion_of.is_some());
        for some in apart.chunks(1_000) {
            let seats = some.iter().map(|seat| seat.seat).collect();
            admin(&self.wire)
                .block_seats(v1::BlockSeatsRequest {
                    performance: self.performance(),
                    seats,
                    request_id: draw_request_id(),
                })
                .await?;
        }
        let mut parties: Vec<Vec<u32>> = Vec::new();
        for mut row in ordinary.chunk_by(|seat, next| offers::are_neighbours(seat, next)) {
            while !row.is_empty() {
                let party;
                (party, row) = row.split_at(row.len().min(SIZES[parties.len() % SIZES.len()] as usize));
                parties.push(party.iter().map(|seat| seat.seat).collect());
            }
        }
        let buy = |(buyer, seats)| async move {
            let buyer_id = self.names.buyer(Buyer(buyer));
            let request = v1::HoldSeatsRequest {
                performance: self.performance(),
                buyer_id,
                seats,
                request_id: draw_request_id(),
                ..Default::default()
            };
            self.pay(seating(&self.wire).hold_seats(request).await?.into_inner()).await
        };
        Ok(call_all((0..).zip(parties).map(buy).collect()).await?)
    }

    async fn pay(&self, hold: v1::Hold) -> Result<v1::Order, Status> {
        let v1::Hold { name, buyer_id, amount_minor, .. } = hold;
        let payment_key = self.names.payment_key(Serial(rand::random()), false);
        let request = v1::PayHoldRequest {
            hold: name,
            buyer_id,
            amount_minor,
            payment_key,
            request_id: draw_request_id(),
            ..Default::default()
        };
        until_reachable(PATIENCE, || async { orders(&self.wire).pay_hold(request.clone()).await })
            .await
            .map(Response::into_inner)
    }

    async fn allow_resale(&self) -> anyhow::Result<()> {
        let hour = Some(prost_types::Duration { seconds: 3_600, nanos: 0 });
        let performance = v1::Performance {
            name: self.performance(),
            limits: Some(v1::Limits { hold_ttl: hour, offer_ttl: hour, ..Default::default() }),
            resale_policy: Some(v1::ResalePolicy {
                only_when_sold_out: true,
                fee_basis_points: 333,
                ..Default::default()
            }),
            // Listed seats go to the waitlist at once.
            return_policy: Some(v1::ReturnPolicy::default()),
            ..Default::default()
        };
        let paths = ["limits", "resale_policy", "return_policy"].map(String::from).into();
        let update_mask = Some(prost_types::FieldMask { paths });
        let request = v1::UpdatePerformanceRequest {
            performance: Some(performance),
            update_mask,
            request_id: draw_request_id(),
            correction: false,
        };
        admin(&self.wire).update_performance(request).await.context("resale could not be allowed").map(drop)
    }

    /// Each group wishes for as many seats as one of the orders has, in its category.
    async fn join_groups(&self, seats: &[v1::Seat], sold: &[v1::Order], groups: u32) -> Result<(), Status> {
        let join = |number: u32| {
            let like = &sold[rand::random_range(0..sold.len())].seats;
            let request = v1::JoinWaitlistRequest {
                performance: self.performance(),
                buyer_id: self.names.buyer(Buyer(sold.len() as u32 + number)),
                category: seats[like[0] as usize].category.clone(),
                count: like.len() as u32,
                request_id: draw_request_id(),
                ..Default::default()
            };
            async move { waitlist(&self.wire).join_waitlist(request).await }
        };
        call_all((0..groups).map(join).collect()).await.map(drop)
    }

    async fn list(&self, order: &v1::Order) -> Result<v1::Order, Status> {
        let v1::Order { name, buyer_id, seats, .. } = order.clone();
        let request = v1::ListForResaleRequest {
            name,
            buyer_id,
            seats,
            request_id: draw_request_id(),
            ..Default::default()
        };
        until_reachable(PATIENCE, || async { orders(&self.wire).list_for_resale(request.clone()).await })
            .await
            .map(Response::into_inner)
    }

    /// Pays or gives back each offer of the change feed, until no new one comes. Returns the changes.
    async fn take_offers(&self, report: &mut ResaleReport) -> anyhow::Result<Vec<v1::Change>> {
        let types = [Type::Waiting, Type::Offered, Type::Resold].map(Into::into).into();
        let mut request =
            v1::ReadChangesRequest { performances: vec![self.performance()], types, ..Default::default() };
        let mut changes: Vec<v1::Change> = Vec::new();
        loop {
            // The feed is a moment behind the replies.
            tokio::time::sleep(Duration::from_secs(1)).await;
            let (mut pages, known) = (
                ChangesClient::new(self.wire.clone()).read_changes(request.clone()).await?.into_inner(),
                changes.len(),
            );
            while let Some(page) = pages.message().await? {
                for change in page.changes {
                    changes.push(prost::Message::decode(change)?);
                }
                request.cursor = page.cursor;
            }
            let offers = changes[known..].iter().filter(|change| change.r#type() == Type::Offered);
            let answers: Vec<_> = (report.offers..)
                .zip(offers)
                .map(|(number, offer)| self.answer_offer(offer, number % DECLINED_EVERY > 0))
                .collect();
            if answers.is_empty() {
                drop(answers);
                return Ok(changes);
            }
            report.offers += answers.len();
            report.captured_minor += call_all(answers).await?.iter().sum::<i64>();
        }
    }

    /// Returns the amount that was paid.
    async fn answer_offer(&self, offer: &v1::Change, is_taken: bool) -> Result<i64, Status> {
        let (name, buyer_id, mut client) = (offer.hold.clone(), offer.buyer_id.clone(), seating(&self.wire));
        if !is_taken {
            return client
                .release_hold(v1::ReleaseHoldRequest { name, buyer_id, request_id: draw_request_id() })
                .await
                .map(|_| 0);
        }
        Ok(self
            .pay(client.get_hold(v1::GetHoldRequest { name, buyer_id }).await?.into_inner())
            .await?
            .amount_minor)
    }

    /// Waits for the payouts, and returns the difference that remains.
    async fn compare_books(&self, simulator: &str, report: &ResaleReport) -> anyhow::Result<Option<String>> {
        let (buyers, deadline) =
            ((report.captured_minor, report.payouts_minor), tokio::time::Instant::now() + PATIENCE);
        loop {
            let books = others::read(&self.wire, &self.names, PATIENCE, simulator).await?;
            let journal = (books.journal.captured_minor, books.journal.refunded_minor);
            let provider = books
                .provider
                .iter()
                .fold((0, 0), |sum, line| (sum.0 + line.captured_minor, sum.1 + line.refunded_minor));
            if provider == buyers && journal == buyers {
                return Ok(None);
            }
            if tokio::time::Instant::now() >= deadline {
                return Ok(Some(format!(
                    "captures and refunds are {buyers:?} for the buyers, {provider:?} at the provider and {journal:?} in the journal"
                )));
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    }
}
