//! The requests of an open `<earlybird-seat-map>`: its first picture, and the stream or the polls that follow.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use earlybird_proto::v1;
use earlybird_proto::v1::watch_seat_map_response::Update;
use http::header::ETAG;
use prost::Message as _;
use serde_json::Value;
use tokio::sync::Notify;
use tokio::time::sleep;

use super::browser::{Browser, read_header, read_text};
use super::element::Element;
use super::sale::{MapVersion, ShopSale};
use super::tally::{Step, count};
use crate::answer::{Answer, HoldAck, hold_ack};

const POLL_FIRST: Duration = Duration::from_millis(1_500);
const RECONNECT_AFTER: Duration = Duration::from_secs(1);

pub(super) struct SeatMap<'s> {
    pub(super) sale: &'s ShopSale,
    pub(super) element: Element,
    /// False for the shop of 5f07d615.
    pub(super) can_poll: bool,
    pub(super) has_joined: Notify,
    pub(super) has_offer: Notify,
    first: MapVersion,
}

impl<'s> SeatMap<'s> {
    /// None if the shop sends the buyer to the waiting room.
    pub(super) async fn open(sale: &'s ShopSale, browser: &Arc<Browser>) -> anyhow::Result<Option<Self>> {
        let (tally, path) = (&sale.network.tally, format!("/{}", sale.names.performance()));
        let page = tally.time_step(Step::SeatPage, browser.open_page(&path, None)).await?;
        if page.element.contains_key("room") {
            return Ok(None);
        }
        let can_poll = page
            .files
            .iter()
            .any(|path| sale.network.scripts.lock().get(path).is_some_and(|script| script.can_poll));
        let mut map = Self {
            sale,
            element: Element::find(browser, &page)?,
            can_poll,
            has_joined: Notify::new(),
            has_offer: Notify::new(),
            first: MapVersion::default(),
        };
        sale.buyer_ids.lock()[browser.buyer.0 as usize].clone_from(&map.element.buyer_id);
        map.first = tally.time_step(Step::FirstPicture, map.load_picture()).await?;
        if !page.element.contains_key("claims") {
            map.read_offers().await?;
        }
        Ok(Some(map))
    }

    async fn load_picture(&self) -> anyhow::Result<MapVersion> {
        let (element, v1::Performance { name, venue, .. }) = (&self.element, &self.sale.facts.performance);
        let (terms, places) = (format!("{name}/terms"), format!("{venue}/places"));
        if self.can_poll {
            let (_, seats) = tokio::try_join!(element.read_resource(&terms), self.poll_seats())?;
            element.read_resource(&places).await?;
            return seats.context("the first seat map is empty");
        }
        let ((), v1::SeatMap { version, generation, .. }) = tokio::try_join!(
            element.read(
                "Catalog/GetPerformance",
                v1::GetPerformanceRequest { name: name.clone() }.encode_to_vec()
            ),
            element.read(
                "Seating/GetSeatMap",
                v1::GetSeatMapRequest { performance: name.clone() }.encode_to_vec()
            ),
        )?;
        let request = v1::GetVenueRequest { name: venue.clone() }.encode_to_vec();
        tokio::try_join!(element.read::<()>("Catalog/GetVenue", request), element.read_resource(&places))?;
        Ok(MapVersion { version, generation, poll: None })
    }

    async fn poll_seats(&self) -> anyhow::Result<Option<MapVersion>> {
        let Some(response) =
            self.element.read_resource(&format!("{}/seats", self.element.performance)).await?
        else {
            return Ok(None);
        };
        let (etag, mut known) = (read_header(&response, ETAG), self.sale.polled_maps.lock());
        if !known.contains_key(etag) {
            let body: Value = serde_json::from_str(&read_text(&response)?)?;
            let read_number = |name: &str| body[name].as_str().unwrap_or_default().parse();
            known.insert(
                etag.to_owned(),
                MapVersion {
                    version: read_number("version")?,
                    generation: read_number("generation")?,
                    poll: body["pollMs"].as_u64().map(Duration::from_millis),
                },
            );
        }
        Ok(known.get(etag).copied())
    }

    /// Reads what the buyer has, as the element's `refresh()` does.
    pub(super) async fn read_offers(&self) -> anyhow::Result<Option<HoldAck>> {
        let (parent, buyer_id) = (self.element.performance.clone(), self.element.buyer_id.clone());
        let request = v1::ListWaitlistEntriesRequest { parent: parent.clone(), buyer_id: buyer_id.clone() };
        self.element.read::<()>("Waitlist/ListWaitlistEntries", request.encode_to_vec()).await?;
        let list: v1::ListHoldsResponse = self
            .element
            .read("Seating/ListHolds", v1::ListHoldsRequest { parent, buyer_id }.encode_to_vec())
            .await?;
        Ok(list.holds.iter().filter(|hold| hold.offer).find_map(hold_ack))
    }

    /// Keeps the map live until `work` is done.
    pub(super) async fn show_during<T>(
        &self,
        work: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<T> {
        tokio::select! {
            done = work => done,
            Err(error) = Box::pin(self.follow_seats()) => Err(error),
            Err(error) = Box::pin(self.follow_offers()) => Err(error),
        }
    }

    async fn follow_seats(&self) -> anyhow::Result<()> {
        let mut shown = self.first;
        while shown.poll.is_none() {
            let request = v1::WatchSeatMapRequest {
                performance: self.element.performance.clone(),
                resume_version: shown.version,
                resume_generation: shown.generation,
                can_poll: self.can_poll,
            }
            .encode_to_vec();
            match self.element.retry(|| self.element.open_stream("Seating/WatchSeatMap", &request)).await? {
                Ok(mut stream) => {
                    while let Some(v1::WatchSeatMapResponse { update: Some(update) }) = stream.next().await {
                        let (generation, version) = match update {
                            Update::Snapshot(map) => (map.generation, map.version),
                            Update::Delta(delta) => (shown.generation, delta.version),
                        };
                        self.show_version(&mut shown, MapVersion { version, generation, poll: None });
                    }
                    count(&self.sale.network.tally.streams_ended);
                }
                Err(Answer::Busy(_)) if self.can_poll => break,
                Err(_) => {}
            }
            sleep(RECONNECT_AFTER).await;
        }
        loop {
            sleep(shown.poll.unwrap_or(POLL_FIRST)).await;
            if let Some(polled) = self.poll_seats().await? {
                self.show_version(&mut shown, polled);
            }
        }
    }

    fn show_version(&self, shown: &mut MapVersion, new: MapVersion) {
        if new.generation == shown.generation && new.version > shown.version {
            self.sale.network.tally.record_step(Step::SeeChange, self.sale.outdated_for(shown.version));
        }
        *shown = new;
    }

    async fn follow_offers(&self) -> anyhow::Result<()> {
        if self.can_poll {
            self.has_joined.notified().await;
        }
        let (performance, buyer_id) = (self.element.performance.clone(), self.element.buyer_id.clone());
        let request =
            v1::WatchOffersRequest { performance, buyer_id, known_offers: Vec::new() }.encode_to_vec();
        loop {
            if let Ok(mut stream) =
                self.element.retry(|| self.element.open_stream("Waitlist/WatchOffers", &request)).await?
            {
                while stream.next::<()>().await.is_some() {
                    self.has_offer.notify_one();
                }
                count(&self.sale.network.tally.streams_ended);
            }
            sleep(RECONNECT_AFTER).await;
        }
    }
}
