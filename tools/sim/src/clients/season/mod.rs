//! The clients of the [season](crate::season): two managers, a script and buyers.

mod managers;
mod script;

use earlybird_proto::{Reason, names, v1};
use futures::FutureExt as _;
use prost_types::Timestamp;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::caller::{Client, Gone, Step};
use super::organiser::write_mask;
use super::{Chore, Crowd};
use crate::methods::message;
use crate::model::wire_time;
use crate::season::{ALLOTMENT, Season, find_show_id, write_access_code};
use crate::world::DAY_MS;

const SEATS: u32 = 12;
/// The days on which a date can start. They are so few that dates often want the same one.
const DAYS: u64 = 24;

/// Each role with its mean pause in milliseconds.
const ROLES: [(&str, Chore, u64); 4] = [
    ("manager", |client| client.manage_season().boxed(), 250),
    ("manager", |client| client.manage_season().boxed(), 250),
    ("script", |client| client.run_script().boxed(), 500),
    ("playgoer", |client| client.buy_in_season().boxed(), 200),
];

impl Crowd {
    /// Sets up the hall. The managers create the shows.
    pub(crate) async fn open_season(&self) -> anyhow::Result<()> {
        let client = self.hire("manager", 0);
        let mut terms = client.draft_spare_terms(SEATS, client.now_ms() - DAY_MS).await?;
        let hall = message!(Venue { name: terms.venue.clone(), time_zone: "Europe/Berlin".into() });
        let (update_mask, request_id) = (write_mask(&["time_zone"]), client.dice.uuid());
        client.demand(message!(UpdateVenueRequest { venue: Some(hall), update_mask, request_id })).await?;
        // A refund of cash would wait for a cashier, and money has its checks elsewhere.
        terms.prices[0].amount_minor = 0;
        (terms.start_time, terms.phases[0].close_time) = (None, None);
        terms.relative_times = vec![message!(RelativeTime { field: "phases[0].close_time".into() })];
        terms.allotments = vec![message!(Allotment { id: ALLOTMENT.into(), seats: vec![0] })];
        (terms.sign_in_required, terms.exchanges_max) = (true, 1);
        let first_start_ms = (client.now_ms() / DAY_MS + 10) * DAY_MS;
        self.told.lock().season = Some(Season { terms, first_start_ms, jobs: Vec::new() });
        Ok(())
    }

    pub(super) fn send_season_clients(&self, end: Instant, tasks: &mut JoinSet<()>) {
        for (role, chore, pause_ms) in ROLES.into_iter().filter(|_| self.sale.has_season) {
            let mut client = self.hire(role, 0);
            client.end = end;
            tasks.spawn(async move {
                while Instant::now() < end {
                    client.pause(0..=2 * pause_ms).await;
                    chore(&client).await.ok();
                }
            });
        }
    }

    /// A further manager creates a show, so that a trap meets each step of its job.
    pub(crate) async fn cause_show(&self, end: Instant) {
        let mut manager = self.hire("manager", 0);
        manager.end = end;
        manager.create_show().await.ok();
    }
}

impl Client {
    fn season(&self) -> Step<Season> {
        self.told.lock().season.clone().ok_or(Gone)
    }

    fn draw_number(&self) -> String {
        format!("{:06x}", self.dice.below(1 << 24))
    }

    fn draw_start(&self) -> Step<Option<Timestamp>> {
        Ok(wire_time(self.season()?.first_start_ms + self.dice.between(0..=DAYS) * DAY_MS))
    }

    /// The id of a date that a request has named. The date may be a draft, or may not exist.
    fn recall_date(&self) -> Step<String> {
        self.recall(|board| &board.season_dates)
    }

    /// New values for one or more of the fields that the checks follow. The others are unset.
    fn draw_edit(&self) -> Step<v1::Performance> {
        let (mut edit, certain) = (v1::Performance::default(), self.dice.below(3));
        let is_edited = |field| field == certain || self.dice.roll(0.2);
        if is_edited(0) {
            edit.display_name = format!("Title {}", self.draw_number());
        }
        if is_edited(1) {
            edit.exchanges_max = 1 + self.dice.below(100);
        }
        if is_edited(2) {
            edit.start_time = self.draw_start()?;
        }
        Ok(edit)
    }

    async fn buy_in_season(&self) -> Step {
        let (date, other_date) = (self.recall_date()?, self.recall_date()?);
        let (performance, buyer_id) =
            (names::of_performance(&date), format!("playgoer-{}", self.draw_number()));
        if find_show_id(&date) != find_show_id(&other_date) {
            let code = write_access_code(find_show_id(&other_date));
            let redeem = message!(RedeemAccessCodeRequest { performance, buyer_id, code });
            let is_refused = self.peek(redeem).await.is_err();
            self.expect(is_refused, || format!("shows: the code of {other_date} opens {date}"));
            return Ok(());
        }
        let (seats, request_id) = (vec![1 + self.dice.below(SEATS - 1)], self.dice.uuid());
        let hold =
            self.obtain(message!(HoldSeatsRequest { performance, buyer_id, seats, request_id })).await?;
        let sale = message!(SellHoldRequest {
            hold: hold.name,
            buyer_id: hold.buyer_id,
            channel: v1::SalesChannel::BoxOfficeCard.into(),
            request_id: self.dice.uuid(),
        });
        let reason = self.insist(sale).await?.err().map(|failure| failure.reason);
        self.expect(reason != Some(Reason::PerformanceNotFound), || {
            format!("shows: {date} is a draft again")
        });
        Ok(())
    }
}
