//! Plays a ballot over several dates, from the applications to the release of its leftover seats.

mod check;

use std::fmt::Write as _;
use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_proto::time::{duration, timestamp};
use earlybird_proto::v1::ballots_client::BallotsClient;
use earlybird_proto::v1::box_office_client::BoxOfficeClient;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::{self, ballot_status::State, change::Type};
use futures::future::BoxFuture;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use tonic::Code;

use crate::clock::unix_ms;
use crate::connect::{Dialer, Wire, admin, catalog};
use crate::house::until_reachable;
use crate::resale::draw_request_id;
use crate::sellout;

const CONNECTIONS: usize = 8;
const IN_FLIGHT: usize = 512;
const SEATS_PER_ROW: u32 = 25;
const CATEGORIES: [&str; 2] = ["Front", "Back"];
const PRICE_MINOR: i64 = 50_000;
/// The sizes of applications, in turn.
const SIZES: [u32; 7] = [2, 2, 4, 1, 2, 3, 2];
/// Every so many winners, one does not pay.
const UNPAID_EVERY: usize = 5;
const DAY_MS: u64 = 86_400_000;
const PATIENCE: Duration = Duration::from_secs(120);

#[derive(Clone, Debug)]
pub struct BallotOptions {
    pub endpoint: String,
    /// An administrator's JWT.
    pub token: Option<String>,
    pub applications: u32,
    /// On all dates together.
    pub seats: u32,
    pub dates: u32,
    pub rounds: u32,
    pub pay_within_s: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BallotReport {
    /// By round.
    pub winners: Vec<usize>,
    pub seats_paid: usize,
    pub seats_released: usize,
    /// Payments whose hold had lapsed.
    pub late_payments: usize,
    /// Winners with more than one seat.
    pub groups: usize,
    pub groups_together: usize,
    pub faults: Vec<String>,
}

struct Lottery {
    wires: Vec<Wire>,
    name: String,
    performances: Vec<String>,
}

/// Runs it until the ballot has finished. The future is boxed so that it is compiled only here.
///
/// # Errors
/// When an option is wrong, or the node cannot be reached or refuses a step.
pub fn run(options: BallotOptions) -> BoxFuture<'static, anyhow::Result<BallotReport>> {
    Box::pin(play(options))
}

async fn play(options: BallotOptions) -> anyhow::Result<BallotReport> {
    ensure!(
        options.seats / options.dates.max(1) >= 2 * SEATS_PER_ROW,
        "--seats: each date needs at least {}",
        2 * SEATS_PER_ROW
    );
    let dialer = Dialer::new(std::slice::from_ref(&options.endpoint), options.token.as_deref())?;
    let lottery =
        Lottery::open((0..CONNECTIONS).map(|number| dialer.channel(number)).collect(), &options).await?;
    let applications =
        stream::iter(0..options.applications).map(|buyer| lottery.apply(buyer)).buffer_unordered(IN_FLIGHT);
    let receipts: Vec<(u64, u32)> = applications.try_collect().await.context("an application was refused")?;
    lottery.close().await?;
    let mut report = BallotReport::default();
    let (holds, status) = lottery.pay_until_finished(&mut report).await?;
    check::check_ballot(&lottery.read_record().await?, receipts, &holds, &status, &mut report);
    for name in &lottery.performances {
        let audit = admin(&lottery.wires[0])
            .audit_performance(v1::AuditPerformanceRequest { name: name.clone() })
            .await?
            .into_inner();
        // An expiry may be late while the node is down or busy.
        let violated = audit.checks.iter().filter(|check| check.violations > 0 && check.id != "I5");
        report
            .faults
            .extend(violated.map(|check| format!("the audit of {name} found {} violated", check.id)));
    }
    Ok(report)
}

fn name_buyer(number: u32) -> String {
    format!("fan-{number}")
}

fn count_seats_of(buyer: u32) -> u32 {
    SIZES[buyer as usize % SIZES.len()]
}

impl Lottery {
    /// All seats are in the ballot, and the first third of the rows are `Front`.
    async fn open(wires: Vec<Wire>, options: &BallotOptions) -> anyhow::Result<Self> {
        let (seats, now, mut list) =
            (options.seats / options.dates, unix_ms(), String::from("zone,row,seat,category\n"));
        for (row, number) in (0..seats).map(|seat| (seat / SEATS_PER_ROW, seat % SEATS_PER_ROW)) {
            writeln!(
                list,
                "Stalls,{},{},{}",
                row + 1,
                number + 1,
                CATEGORIES[usize::from(row * 3 >= seats / SEATS_PER_ROW)]
            )?;
        }
        let venue = sellout::import(
            &wires[0],
            v1::ImportVenueRequest { seating_plan: list.into(), ..Default::default() },
        )
        .await?
        .name;
        let (open_time, close_time) = (Some(timestamp(now + DAY_MS)), Some(timestamp(now + 2 * DAY_MS)));
        let performance = v1::Performance {
            display_name: "Rush ballot".to_owned(),
            currency_code: "KRW".to_owned(),
            start_time: close_time,
            prices: CATEGORIES
                .map(|category| v1::Price { category: category.to_owned(), amount_minor: PRICE_MINOR })
                .into(),
            phases: vec![v1::SalePhase {
                kind: v1::sale_phase::Kind::General.into(),
                open_time,
                close_time,
                ..Default::default()
            }],
            allotments: vec![v1::Allotment {
                id: "fans".to_owned(),
                seats: (0..seats).collect(),
                ..Default::default()
            }],
            venue: venue.clone(),
            ..Default::default()
        };
        let (id, mut performances) = (venue.trim_start_matches("venues/"), Vec::new());
        for date in 0..options.dates {
            let request = v1::CreatePerformanceRequest {
                performance_id: format!("{id}-{date}"),
                performance: Some(performance.clone()),
                request_id: draw_request_id(),
            };
            performances.push(
                catalog(&wires[0])
                    .create_performance(request)
                    .await
                    .context("a date was not created")?
                    .into_inner()
                    .name,
            );
        }
        let ballot = v1::Ballot {
            display_name: performance.display_name,
            performances: performances.clone(),
            allotment: "fans".to_owned(),
            close_time: open_time,
            seats_max: 4,
            rounds: options.rounds,
            pay_within: Some(duration(i64::from(options.pay_within_s) * 1_000)),
            ..Default::default()
        };
        let lottery = Self { wires, name: format!("ballots/{id}"), performances };
        let request = v1::CreateBallotRequest {
            name: lottery.name.clone(),
            ballot: Some(ballot),
            validate_only: false,
        };
        lottery.ballots(0).create_ballot(request).await.context("the ballot was not created")?;
        Ok(lottery)
    }

    fn ballots(&self, turn: u32) -> BallotsClient<Wire> {
        BallotsClient::new(self.wires[turn as usize % CONNECTIONS].clone())
    }

    /// Applies for up to three random choices. Returns the receipt with the buyer.
    async fn apply(&self, buyer: u32) -> Result<(u64, u32), tonic::Status> {
        let options = self.performances.len() * CATEGORIES.len();
        let choices =
            rand::seq::index::sample(&mut rand::rng(), options, options.min(3)).into_iter().map(|option| {
                v1::BallotChoice {
                    performance: self.performances[option / CATEGORIES.len()].clone(),
                    category: CATEGORIES[option % CATEGORIES.len()].to_owned(),
                }
            });
        let (ballot, choices) = (self.name.clone(), choices.collect());
        let request = v1::ApplyRequest {
            ballot,
            buyer_id: name_buyer(buyer),
            seats: count_seats_of(buyer),
            choices,
            grade: String::new(),
        };
        let application =
            until_reachable(PATIENCE, || async { self.ballots(buyer).apply(request.clone()).await }).await?;
        Ok((application.into_inner().receipt, buyer))
    }

    async fn close(&self) -> anyhow::Result<()> {
        let request = v1::UpdateBallotRequest {
            name: self.name.clone(),
            ballot: Some(v1::Ballot { close_time: Some(timestamp(unix_ms() + 2_000)), ..Default::default() }),
            update_mask: Some(prost_types::FieldMask { paths: vec!["close_time".to_owned()] }),
            validate_only: false,
        };
        self.ballots(0).update_ballot(request).await.context("the ballot was not closed").map(drop)
    }

    async fn read_status(&self, with_payments: bool) -> anyhow::Result<v1::BallotStatus> {
        let request = v1::GetBallotRequest { name: self.name.clone(), with_payments };
        let ballot =
            until_reachable(PATIENCE, || async { self.ballots(0).get_ballot(request.clone()).await }).await?;
        Ok(ballot.into_inner().status.unwrap_or_default())
    }

    /// Sells the holds of the change feed at the box office. Returns all holds, and the last status.
    async fn pay_until_finished(
        &self,
        report: &mut BallotReport,
    ) -> anyhow::Result<(Vec<v1::Change>, v1::BallotStatus)> {
        let mut request = v1::ReadChangesRequest {
            performances: self.performances.clone(),
            types: vec![Type::Held.into()],
            ..Default::default()
        };
        let mut holds: Vec<v1::Change> = Vec::new();
        loop {
            tokio::time::sleep(Duration::from_millis(500)).await;
            let (status, known) = (self.read_status(false).await?, holds.len());
            let late_by_ms = status
                .next_time
                .map_or(0, |due| unix_ms().saturating_sub(earlybird_proto::time::unix_ms(&due)));
            ensure!(
                late_by_ms < 10 * PATIENCE.as_millis() as u64,
                "the ballot does not go on: {}",
                status.obstacle
            );
            (holds, request.cursor) = until_reachable(PATIENCE, || self.read_holds(request.clone()))
                .await
                .map(|(new, cursor)| ([holds, new].concat(), cursor))?;
            let paying = (known..holds.len())
                .filter(|number| number % UNPAID_EVERY > 0)
                .map(|number| self.sell(number, holds[number].clone()));
            let sold: Vec<usize> = stream::iter(paying.collect::<Vec<_>>())
                .buffer_unordered(IN_FLIGHT / 4)
                .try_collect()
                .await
                .context("a hold was not sold")?;
            report.seats_paid += sold.iter().sum::<usize>();
            report.late_payments += sold.iter().filter(|seats| **seats == 0).count();
            if status.state() == State::Finished {
                return Ok((holds, self.read_status(true).await?));
            }
        }
    }

    async fn read_holds(
        &self,
        request: v1::ReadChangesRequest,
    ) -> Result<(Vec<v1::Change>, String), tonic::Status> {
        let (mut holds, mut cursor) = (Vec::new(), request.cursor.clone());
        let mut pages = ChangesClient::new(self.wires[0].clone()).read_changes(request).await?.into_inner();
        while let Some(page) = pages.message().await? {
            holds.extend(
                page.changes
                    .into_iter()
                    .filter_map(|change| <v1::Change as prost::Message>::decode(change).ok()),
            );
            cursor = page.cursor;
        }
        Ok((holds, cursor))
    }

    /// Returns the number of seats that were sold.
    async fn sell(
        &self,
        turn: usize,
        v1::Change { hold, buyer_id, seats, .. }: v1::Change,
    ) -> Result<usize, tonic::Status> {
        let (amount_minor, channel) =
            (PRICE_MINOR * seats.len() as i64, v1::SalesChannel::BoxOfficeCard.into());
        let request = v1::SellHoldRequest {
            hold,
            buyer_id,
            amount_minor,
            channel,
            request_id: draw_request_id(),
            ..Default::default()
        };
        let sell = || async {
            BoxOfficeClient::new(self.wires[turn % CONNECTIONS].clone()).sell_hold(request.clone()).await
        };
        match until_reachable(PATIENCE, sell).await {
            Err(status) if matches!(status.code(), Code::NotFound | Code::FailedPrecondition) => Ok(0),
            sold => sold.map(|_| seats.len()),
        }
    }

    async fn read_record(&self) -> anyhow::Result<String> {
        let (mut record, mut request) = (
            String::new(),
            v1::GetBallotRecordRequest { name: self.name.clone(), page_token: String::new() },
        );
        loop {
            let page = self
                .ballots(0)
                .get_ballot_record(request.clone())
                .await
                .context("the record cannot be read")?
                .into_inner();
            record += &page.text;
            if page.next_page_token.is_empty() {
                return Ok(record);
            }
            request.page_token = page.next_page_token;
        }
    }
}
