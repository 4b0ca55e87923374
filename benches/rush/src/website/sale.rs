//! The performance that the browsers buy, and the state that they share.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, bail};
use earlybird_proto::v1;
use earlybird_proto::v1::coupons_client::CouponsClient;
use parking_lot::Mutex;
use prost_types::FieldMask;
use rand::RngExt as _;
use rand::rngs::SmallRng;
use tokio::time::{Instant, sleep};

use super::browser::Browser;
use super::network::Network;
use super::options::WebsiteOptions;
use super::sign_in::Accounts;
use crate::clock::{Clock, unix_ms};
use crate::command::Names;
use crate::connect::{Wire, admin, waiting_rooms};
use crate::house::{self, Facts};
use crate::ids::{Buyer, Moment, Serial};
use crate::ledger::{Entry, Ledger};
use crate::onsale::appeal::Appeal;
use crate::options::{House, OnsaleOptions};
use crate::view::View;

const SAMPLE_EVERY: Duration = Duration::from_millis(10);
const BLOCKED_PER_CALL: usize = 1_000;
const DAY: Duration = Duration::from_secs(86_400);

/// What a browser needs of a seat map. Buyers choose their seats by one shared [`View`].
#[derive(Clone, Copy, Default)]
pub(super) struct MapVersion {
    pub(super) version: u64,
    pub(super) generation: u64,
    pub(super) poll: Option<Duration>,
}

pub(super) struct ShopSale {
    pub(super) options: OnsaleOptions,
    pub(super) website: WebsiteOptions,
    pub(super) network: Arc<Network>,
    pub(super) wire: Wire,
    pub(super) accounts: Accounts,
    pub(super) facts: Facts,
    pub(super) names: Names,
    pub(super) campaign: String,
    pub(super) room: String,
    /// The seats from this index on are blocked.
    pub(super) seats: u32,
    pub(super) appeal: Appeal,
    pub(super) view: View,
    pub(super) clock: Clock,
    pub(super) opening: Instant,
    pub(super) is_settling: AtomicBool,
    pub(super) ledger: Mutex<Ledger>,
    /// As the shop's pages tell them.
    pub(super) buyer_ids: Mutex<Vec<String>>,
    /// By etag, so that only the first browser reads a body.
    pub(super) polled_maps: Mutex<HashMap<String, MapVersion>>,
    /// When `view` first had each version.
    changes: Mutex<Vec<(u64, Instant)>>,
    serial: AtomicU64,
}

/// Imports the plan before anybody signs in, and returns the capacity.
pub(super) async fn prepare_venue(wire: &Wire, options: &mut OnsaleOptions) -> anyhow::Result<u32> {
    let venue = match &options.house {
        House::Plan(path) => house::import_venue(wire, options, path).await?,
        House::Venue(name) => house::read_venue(wire, options, name).await?,
        House::Performance(_) => bail!("--shop needs --plan or --venue"),
    };
    options.house = House::Venue(venue.name);
    Ok(venue.capacity)
}

impl ShopSale {
    pub(super) async fn open(
        mut options: OnsaleOptions,
        website: WebsiteOptions,
        network: Arc<Network>,
        wire: Wire,
        accounts: Accounts,
    ) -> anyhow::Result<Arc<Self>> {
        if website.room || accounts.members == 0 {
            options.presale = Duration::ZERO;
        }
        let (run, _) = uuid::Uuid::new_v4().as_u64_pair();
        let facts = house::prepare(&wire, &options, run).await?;
        let (name, seats, now_ms) =
            (&facts.performance.name, options.seats.unwrap_or(facts.capacity()), unix_ms());
        let sale = Self {
            opening: Instant::now()
                + Duration::from_millis(facts.opening(now_ms).map_or(0, |(open_ms, _)| open_ms - now_ms)),
            names: Names::new(name.clone(), run, 0, String::new()).with_tokens(options.stripe_sim.is_some()),
            campaign: name.replace("performances/", "campaigns/"),
            room: name.replace("performances/", "waitingRooms/"),
            appeal: Appeal::new(
                &facts.prices[..seats as usize],
                options.compressed(options.dearest_first),
                options.seed,
            ),
            view: View::new(facts.capacity()),
            clock: Clock::start(),
            is_settling: AtomicBool::new(false),
            ledger: Mutex::default(),
            buyer_ids: Mutex::new(vec![String::new(); accounts.cookies.len()]),
            polled_maps: Mutex::default(),
            changes: Mutex::default(),
            serial: AtomicU64::new(0),
            options,
            website,
            network,
            wire,
            accounts,
            facts,
            seats,
        };
        sale.create_campaign().await.context("the campaign was not created")?;
        if sale.website.room {
            sale.add_room().await.context("the waiting room was not created")?;
        }
        for unsold in Vec::from_iter(seats..sale.facts.capacity()).chunks(BLOCKED_PER_CALL) {
            sale.block_seats(unsold.to_vec()).await?;
        }
        tokio::time::sleep_until(sale.opening).await;
        Ok(Arc::new(sale))
    }

    async fn create_campaign(&self) -> Result<(), tonic::Status> {
        let campaign = v1::Campaign {
            display_name: "Rush: 10% off".into(),
            discount: Some(v1::campaign::Discount::PercentBasisPoints(1_000)),
            currency_code: self.facts.performance.currency_code.clone(),
            performances: vec![self.names.performance().into()],
            stock: Some(u64::from(self.count_buyers()) * 10),
            per_member_max: 10,
            valid_days: 1,
            claimable: true,
            ..Default::default()
        };
        let request = v1::CreateCampaignRequest {
            campaign_id: self.campaign.replace("campaigns/", ""),
            campaign: Some(campaign),
            request_id: self.names.request_id(self.next_serial()),
        };
        CouponsClient::new(self.wire.clone()).create_campaign(request).await.map(drop)
    }

    async fn add_room(&self) -> Result<(), tonic::Status> {
        let room = v1::WaitingRoom {
            display_name: "Rush on-sale".into(),
            draw_time: Some((SystemTime::now() + DAY).into()),
            admission_ttl: self.options.hold_ttl.try_into().ok(),
            tick: Duration::from_millis((1e3 / self.options.compress) as u64).try_into().ok(),
            ..Default::default()
        };
        waiting_rooms(&self.wire)
            .create_waiting_room(v1::CreateWaitingRoomRequest {
                name: self.room.clone(),
                waiting_room: Some(room),
            })
            .await?;
        let mut performance = self.facts.performance.clone();
        performance.phases.iter_mut().for_each(|phase| phase.waiting_room.clone_from(&self.room));
        let request = v1::UpdatePerformanceRequest {
            performance: Some(performance),
            update_mask: Some(FieldMask { paths: vec!["phases".into()] }),
            request_id: self.names.request_id(self.next_serial()),
            correction: false,
        };
        admin(&self.wire).update_performance(request).await.map(drop)
    }

    pub(super) async fn block_seats(&self, seats: Vec<u32>) -> anyhow::Result<()> {
        let request = v1::BlockSeatsRequest {
            performance: self.names.performance().into(),
            seats,
            request_id: self.names.request_id(self.next_serial()),
        };
        let block = || async { admin(&self.wire).block_seats(request.clone()).await };
        house::until_reachable(self.options.patience, block)
            .await
            .map(drop)
            .context("seats cannot be blocked")
    }

    /// Keeps `view` and the times of its changes up to date, until it is dropped.
    pub(super) async fn follow_seats(&self) {
        let sample = async {
            loop {
                if self.changes.lock().last().is_none_or(|(version, _)| *version != self.view.version()) {
                    self.note_change();
                }
                sleep(SAMPLE_EVERY).await;
            }
        };
        tokio::join!(self.view.watch(self.wire.clone(), self.names.performance().into()), sample);
    }

    pub(super) fn note_change(&self) {
        self.changes.lock().push((self.view.version(), Instant::now()));
    }

    pub(super) fn changed_ago(&self) -> Duration {
        self.changes.lock().last().map_or(Duration::ZERO, |(_, at)| at.elapsed())
    }

    /// The time since a newer version than this one was first seen.
    pub(super) fn outdated_for(&self, version: u64) -> Duration {
        let changes = self.changes.lock();
        changes
            .iter()
            .rev()
            .take_while(|(newer, _)| *newer > version)
            .last()
            .map_or(Duration::ZERO, |(_, at)| at.elapsed())
    }

    pub(super) fn is_sold_out(&self) -> bool {
        self.view.counts().sold == self.seats
    }

    pub(super) fn count_buyers(&self) -> u32 {
        self.accounts.cookies.len() as u32
    }

    /// The buyer is signed in, and the cache is empty.
    pub(super) fn open_browser(&self, buyer: Buyer) -> Arc<Browser> {
        Arc::new(Browser::new(
            Arc::clone(&self.network),
            buyer,
            self.accounts.cookies[buyer.0 as usize].clone(),
        ))
    }

    pub(super) fn draw_think_time(&self, rng: &mut SmallRng) -> Duration {
        self.options.compressed(self.options.think_time).mul_f64(rng.random_range(0.2..1.8))
    }

    pub(super) fn next_serial(&self) -> Serial {
        Serial(self.serial.fetch_add(1, Ordering::Relaxed))
    }

    pub(super) fn record_entry(&self, sent: Moment, entry: Entry) {
        self.ledger.lock().record_entry(sent, self.clock.now(), entry);
    }
}
