//! The keeper of the catalogue, who takes spare venues, performances, rooms and shows through their lives.
//!
//! No other client touches them, so each answer is checked at once.

use earlybird_proto::{Reason, names, v1};

use super::caller::{Client, Gone, Step};
use super::organiser::write_mask;
use crate::methods::{Rpc, message};
use crate::model::{wire_span, wire_time};
use crate::world::DAY_MS;

impl Client {
    pub(super) async fn curate(&self) -> Step {
        let id = format!("spare-{:06x}", self.dice.below(1 << 24));
        match self.dice.below(3) {
            _ if self.sale.has_shows && self.dice.roll(0.7) => self.curate_show(id).await,
            0 => self.curate_room(&id).await,
            _ => self.curate_venue(id).await,
        }
    }

    /// Requires the reply, and that it `fits`.
    async fn require_reply<R: Rpc>(&self, request: R, fits: impl Fn(&R::Reply) -> bool) -> Step<R::Reply> {
        let answer = self.insist(request).await?;
        self.expect(answer.as_ref().is_ok_and(fits), || {
            format!(
                "catalogue: {} is answered wrongly: {:?}",
                std::any::type_name::<R>(),
                answer.as_ref().err()
            )
        });
        answer.map_err(|_| Gone)
    }

    async fn require_refusal<R: Rpc>(&self, request: R, reason: Reason) -> Step {
        let told = self.insist(request).await?.err().map(|failure| failure.reason);
        self.expect(told == Some(reason), || {
            format!("catalogue: {} gets {told:?} instead of {reason:?}", std::any::type_name::<R>())
        });
        Ok(())
    }

    async fn curate_venue(&self, id: String) -> Step {
        let (name, seating_plan) =
            (names::of_venue(&id), "zone,row,seat,category\nA,1,1,Only\nA,1,2,Only\n".into());
        let import =
            message!(ImportVenueRequest { venue_id: id.clone(), seating_plan, request_id: self.dice.uuid() });
        let first = self.require_reply(import.clone(), |venue| venue.capacity == 2).await?;
        self.require_refusal(
            v1::ImportVenueRequest { request_id: self.dice.uuid(), ..import },
            Reason::VenueExists,
        )
        .await?;
        let venue = Some(message!(Venue {
            name: name.clone(),
            display_name: "Club".into(),
            time_zone: "Europe/Berlin".into(),
            etag: first.etag.clone()
        }));
        let update = message!(UpdateVenueRequest {
            venue: venue.clone(),
            update_mask: write_mask(&["display_name", "time_zone"]),
            request_id: self.dice.uuid(),
        });
        self.require_reply(
            v1::ValidateVenueRequest { venue, update_mask: update.update_mask.clone(), is_new: false },
            |_| true,
        )
        .await?;
        self.require_reply(update.clone(), |venue| {
            venue.time_zone == "Europe/Berlin" && venue.etag != first.etag
        })
        .await?;
        self.require_refusal(
            v1::UpdateVenueRequest { request_id: self.dice.uuid(), ..update },
            Reason::EtagMismatch,
        )
        .await?;
        self.require_reply(v1::GetVenueRequest { name: name.clone() }, |venue| venue.capacity == 2).await?;
        self.require_reply(message!(ListVenuesRequest {}), |list| {
            list.venues.iter().any(|venue| venue.name == name)
        })
        .await?;

        let phase = message!(SalePhase {
            kind: v1::sale_phase::Kind::General.into(),
            open_time: wire_time(self.now_ms()),
            close_time: wire_time(self.now_ms() + DAY_MS)
        });
        let prices = vec![v1::Price { category: "Only".into(), amount_minor: 1 }];
        let terms = message!(Performance {
            display_name: "Spare".into(),
            venue: name.clone(),
            currency_code: "KRW".into(),
            prices,
            phases: vec![phase]
        });
        let create = v1::CreatePerformanceRequest {
            performance_id: id.clone(),
            performance: Some(terms),
            request_id: self.dice.uuid(),
        };
        let performance = self.require_reply(create, |terms| terms.capacity == 2).await?.name;
        let delete_venue =
            || message!(DeleteVenueRequest { name: name.clone(), request_id: self.dice.uuid() });
        self.require_refusal(
            v1::DeleteVenueRequest { name: self.sale.hall.venue.name.clone(), ..delete_venue() },
            Reason::VenueInUse,
        )
        .await?;
        self.require_reply(message!(ListPerformancesRequest {}), |list| {
            list.performances.iter().any(|terms| terms.name == performance)
        })
        .await?;
        self.require_reply(
            v1::DeletePerformanceRequest { name: performance.clone(), request_id: self.dice.uuid() },
            |_| true,
        )
        .await?;
        let hold = message!(HoldSeatsRequest {
            performance,
            buyer_id: "nobody".into(),
            seats: vec![0],
            request_id: self.dice.uuid()
        });
        self.require_refusal(hold, Reason::PerformanceNotFound).await?;
        self.require_reply(delete_venue(), |_| true).await.map(drop)
    }

    async fn curate_room(&self, id: &str) -> Step {
        let (name, open_time) = (names::of_waiting_room(id), wire_time(self.now_ms() + DAY_MS));
        let create = |display_name: &str| v1::CreateWaitingRoomRequest {
            name: name.clone(),
            waiting_room: Some(message!(WaitingRoom { display_name: display_name.into(), open_time })),
        };
        self.require_reply(create("Spare"), |room| room.open_time == open_time).await?;
        self.require_refusal(create("Other"), Reason::WaitingRoomExists).await?;
        self.require_refusal(
            message!(EnterWaitingRoomRequest { name: name.clone(), buyer_ids: vec!["nobody".into()] }),
            Reason::WaitingRoomNotOpen,
        )
        .await?;
        self.require_refusal(v1::DrawLocallyRequest { name: name.clone() }, Reason::DrawNotDue).await?;
        self.require_reply(message!(ListWaitingRoomsRequest {}), |list| {
            list.waiting_rooms.iter().any(|room| room.name == name)
        })
        .await?;
        self.insist(v1::DeleteWaitingRoomRequest { name: name.clone() }).await?.ok();
        // An attempt to create the room can be held up until after its deletion.
        if self.sale.profile.has_faults {
            return Ok(());
        }
        self.require_refusal(v1::GetWaitingRoomRequest { name }, Reason::WaitingRoomNotFound).await
    }

    async fn curate_show(&self, id: String) -> Step {
        let (name, title) = (names::of_show(&id), format!("Les Misérables 오페라 {id}"));
        let dates: Vec<_> = self
            .sale
            .performances
            .iter()
            .map(|terms| message!(ShowDate { performance: terms.name.clone() }))
            .collect();
        let show = message!(Show {
            name: name.clone(),
            title: title.clone(),
            artist: "Bizet".into(),
            genre: "Opera".into(),
            running_time: wire_span(3_600_000),
            age_min: 8,
            dates
        });
        self.require_reply(message!(ValidateShowRequest { show: Some(show.clone()), is_new: true }), |_| {
            true
        })
        .await?;
        let create = v1::CreateShowRequest {
            show_id: id.clone(),
            show: Some(show.clone()),
            request_id: self.dice.uuid(),
        };
        let first = self
            .require_reply(create.clone(), |told| {
                (&told.title, told.age_min, told.dates.len()) == (&title, 8, show.dates.len())
            })
            .await?;
        self.require_refusal(
            v1::CreateShowRequest { request_id: self.dice.uuid(), ..create },
            Reason::ShowExists,
        )
        .await?;
        let changed = Some(v1::Show { genre: "Musical".into(), etag: first.etag, ..show });
        let update = v1::UpdateShowRequest {
            show: changed,
            update_mask: write_mask(&["genre"]),
            request_id: self.dice.uuid(),
        };
        self.require_reply(update.clone(), |told| told.genre == "Musical").await?;
        self.require_refusal(
            v1::UpdateShowRequest { request_id: self.dice.uuid(), ..update },
            Reason::EtagMismatch,
        )
        .await?;
        self.require_reply(v1::GetShowRequest { name: name.clone() }, |told| {
            (&told.title, &*told.genre) == (&title, "Musical")
        })
        .await?;
        self.require_reply(
            message!(DeleteShowRequest { name: name.clone(), request_id: self.dice.uuid() }),
            |_| true,
        )
        .await?;
        self.require_refusal(v1::GetShowRequest { name }, Reason::ShowNotFound).await
    }
}
