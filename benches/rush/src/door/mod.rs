//! Admits a sold-out house through many scanners, some of them offline for a while, and checks the node's record of the scans.
//!
//! One ticket in a hundred has a copy, which is shown at another scanner.

mod check;
mod scanner;

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use earlybird_proto::v1::tickets_client::TicketsClient;
use earlybird_proto::v1::{
    CreateScannerRequest, GetDoorStatusRequest, IssuedTicket, ListCheckInsRequest, ListTicketsRequest,
    RecordedScan, Scanner,
};
use futures::future::{BoxFuture, try_join_all};
use rand::SeedableRng as _;
use rand::rngs::SmallRng;
use rand::seq::SliceRandom as _;

use crate::command::Action;
use crate::connect::{Dialer, Wire};
use crate::sellout::{self, PLACES_PER_BUYER};
use scanner::DoorScanner;

const COPIED_EVERY: usize = 100;
const PAGE_SIZE: i32 = 5_000;

#[derive(Clone, Debug)]
pub struct DoorOptions {
    pub endpoint: String,
    /// An administrator's JWT.
    pub token: Option<String>,
    pub people: u32,
    pub scanners: usize,
    /// The number of scanners that are offline during the middle third of their queue.
    pub offline: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DoorReport {
    pub scans: usize,
    pub offline_scans: usize,
    /// Admissions of tickets that a scanner had admitted before.
    pub double_entries: usize,
    /// The conflicts that the node reports.
    pub conflicts: u32,
    pub inside: u32,
    /// From the first scan until the last was recorded.
    pub duration: Duration,
    pub faults: Vec<String>,
}

/// Sells the house and admits it. The future is boxed so that it is compiled only here.
///
/// # Errors
/// When an option is wrong, or the node cannot be reached or refuses a call.
pub fn run(options: DoorOptions) -> BoxFuture<'static, anyhow::Result<DoorReport>> {
    Box::pin(admit_house(options))
}

async fn admit_house(options: DoorOptions) -> anyhow::Result<DoorReport> {
    let DoorOptions { endpoint, token, people, scanners, offline } = options;
    ensure!(people > 0 && people % PLACES_PER_BUYER == 0, "--people: an even number above 0 is needed");
    ensure!((1..=1_000).contains(&scanners), "--scanners: 1 to 1000 are accepted");
    ensure!(offline <= scanners, "--offline: {offline} is more than --scanners ({scanners})");
    let endpoints = [endpoint];
    let wire = Dialer::new(&endpoints, token.as_deref())?.channel(0);
    let names = sellout::open_sale(&wire, &sellout::import_floor(&wire, people).await?).await?;
    let buyers = 0..people / PLACES_PER_BUYER;
    let answers =
        sellout::ask_for_all(&wire, &names, buyers, |_| Action::HoldBest(PLACES_PER_BUYER as u8)).await?;
    sellout::sell_holds(&wire, &names, &sellout::require_holds(answers)?).await?;
    let performance = names.performance();
    let tickets = list_tickets(&wire, performance).await?;
    ensure!(tickets.len() == people as usize, "{} tickets were issued for {people} places", tickets.len());

    let mut doors = Vec::new();
    for (index, queue) in form_queues(&tickets, scanners).into_iter().enumerate() {
        let token = pair_scanner(&wire, performance, index + 1).await?;
        let scanner = DoorScanner::new(Dialer::new(&endpoints, Some(&token))?.channel(0), performance);
        doors.push(scanner.admit_queue(queue, index < offline));
    }
    let start = Instant::now();
    let shown: Vec<_> = try_join_all(doors).await?.into_iter().flatten().collect();
    let duration = start.elapsed();

    let request = GetDoorStatusRequest { performance: performance.to_owned() };
    let status = CheckInsClient::new(wire.clone()).get_door_status(request).await?.into_inner();
    let mut faults = check::compare_scans(&shown, &list_scans(&wire, performance).await?);
    if status.inside != people {
        faults.push(format!("{} of {people} people are inside", status.inside));
    }
    let violations = sellout::find_violations(&wire, &names).await?;
    faults.extend(violations.iter().map(|id| format!("the audit found {id} violated")));
    Ok(DoorReport {
        scans: shown.len(),
        offline_scans: shown.iter().filter(|scan| scan.is_offline).count(),
        double_entries: check::count_double_entries(&shown).values().sum(),
        conflicts: status.conflicts,
        inside: status.inside,
        duration,
        faults,
    })
}

/// Spreads the tickets and their copies over the scanners, in a seeded order.
fn form_queues(tickets: &[IssuedTicket], scanners: usize) -> Vec<Vec<IssuedTicket>> {
    let mut crowd: Vec<&IssuedTicket> = tickets.iter().chain(tickets.iter().step_by(COPIED_EVERY)).collect();
    crowd.shuffle(&mut SmallRng::seed_from_u64(1));
    let queue_at =
        |index: usize| crowd.iter().skip(index).step_by(scanners).map(|&ticket| ticket.clone()).collect();
    (0..scanners).map(queue_at).collect()
}

/// Returns the new scanner's token.
async fn pair_scanner(wire: &Wire, performance: &str, number: usize) -> anyhow::Result<String> {
    let request = CreateScannerRequest {
        performance: performance.to_owned(),
        scanner: Some(Scanner { display_name: format!("Door {number}"), ..Scanner::default() }),
        ttl: None,
        request_id: uuid::Uuid::new_v4().to_string(),
    };
    let scanner = CheckInsClient::new(wire.clone()).create_scanner(request).await;
    Ok(scanner.context("a scanner was not paired")?.into_inner().token)
}

async fn list_tickets(wire: &Wire, performance: &str) -> anyhow::Result<Vec<IssuedTicket>> {
    let mut request =
        ListTicketsRequest { parent: performance.to_owned(), page_size: PAGE_SIZE, ..Default::default() };
    let mut tickets = Vec::new();
    loop {
        let page = TicketsClient::new(wire.clone()).list_tickets(request.clone()).await?.into_inner();
        tickets.extend(page.tickets);
        if page.next_page_token.is_empty() {
            return Ok(tickets);
        }
        request.page_token = page.next_page_token;
    }
}

async fn list_scans(wire: &Wire, performance: &str) -> anyhow::Result<Vec<RecordedScan>> {
    let mut request =
        ListCheckInsRequest { parent: performance.to_owned(), page_size: PAGE_SIZE, ..Default::default() };
    let mut scans = Vec::new();
    loop {
        let page = CheckInsClient::new(wire.clone()).list_check_ins(request.clone()).await?.into_inner();
        scans.extend(page.scans);
        if page.next_page_token.is_empty() {
            return Ok(scans);
        }
        request.page_token = page.next_page_token;
    }
}
