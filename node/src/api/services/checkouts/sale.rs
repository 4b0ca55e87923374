//! `OpenSale`: chooses the id under which a visitor queues and holds seats, and says which page to show.
//!
//! The engine never merges ids. So after a sign-in or a member import, an earlier id goes on for as long as it has
//! something running in the performance.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use earlybird_core::contacts::{TicketHolder, Visitor};
use earlybird_core::sale::directory::list_waitlist_entries;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{Audience, Grade, SalePhase, Settings, Timestamp};
use earlybird_persistence::BuyerId;
use earlybird_proto::v1::{self, entrant::State, waiting_rooms_client::WaitingRoomsClient};
use earlybird_text::buyers::is_guest_id;
use tokio::time::timeout;
use tonic::{Extensions, Request, Status};

use super::part::require_buyer_id;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason, reason_of, require_answer};
use crate::api::forwarding::Origin;
use crate::api::wire::names;

/// An admitted buyer must reach the seats even while the room does not answer.
const TURN_TIME_MAX: Duration = Duration::from_secs(2);

/// The running claims of an id, the most valuable first.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct BuyerProgress {
    has_hold: bool,
    is_admitted: bool,
    queue_number: Option<Reverse<u32>>,
    is_waiting: bool,
    has_code: bool,
}

/// The terms of a sale that decide who buys next.
struct Schedule {
    now: Timestamp,
    /// The phases that have not closed, the earliest first, each with its waiting room.
    phases: Vec<(SalePhase, Option<String>)>,
    /// The grade of each allotment, and whether that is open.
    allotments: Vec<(Grade, bool)>,
    asks_for_grade: bool,
    requires_sign_in: bool,
}

fn list_grades(phase: &SalePhase) -> &[Grade] {
    match &phase.audience {
        Audience::Presale(grades) => grades,
        Audience::General => &[],
    }
}

fn is_presale_of(phase: &SalePhase, grade: Option<&Grade>) -> bool {
    grade.is_some_and(|grade| list_grades(phase).contains(grade))
}

impl Schedule {
    fn read(settings: &Settings, now: Timestamp, is_cancelled: bool) -> Self {
        let coming = settings.phases_with_rooms().filter(|(phase, _)| !is_cancelled && now < phase.closes_at);
        let mut phases = Vec::from_iter(coming.map(|(phase, room)| (phase.clone(), room.map(str::to_owned))));
        phases.sort_by_key(|(phase, _)| phase.opens_at);
        let allotments = Vec::from_iter(settings.allotments().iter().flat_map(|allotment| {
            let is_open = allotment.opens_at_ms.is_some_and(|opens_at| opens_at <= now.0);
            allotment.grades.iter().map(move |grade| (Grade(grade.as_str().into()), is_open))
        }));
        let asks_for_grade = phases.iter().any(|(phase, _)| !list_grades(phase).is_empty())
            || !allotments.is_empty()
            || settings.ticket_types.iter().any(|kind| settings.ticket_asks_for_grade(&kind.name));
        Self { now, phases, allotments, asks_for_grade, requires_sign_in: settings.requires_sign_in() }
    }

    /// The first phase in which a buyer of this grade can buy, or else the next phase of any grade.
    fn find_phase(&self, grade: Option<&Grade>) -> Option<&(SalePhase, Option<String>)> {
        let admits =
            |(phase, _): &&(SalePhase, _)| list_grades(phase).is_empty() || is_presale_of(phase, grade);
        self.phases.iter().find(admits).or(self.phases.first())
    }

    /// Whether the grade opens the next phase, or an allotment. An allotment is not worth a place in a queue.
    fn has_presale(&self, grade: Option<&Grade>) -> bool {
        let has_allotment = self.allotments.iter().any(|(own, _)| Some(own) == grade);
        self.find_phase(grade)
            .is_some_and(|(phase, room)| is_presale_of(phase, grade) || has_allotment && room.is_none())
    }

    fn has_early_allotment(&self, phase: &SalePhase, grade: Option<&Grade>) -> bool {
        self.now < phase.opens_at
            && self.allotments.iter().any(|(own, is_open)| *is_open && Some(own) == grade)
    }
}

/// One call of `OpenSale`.
struct SaleVisit<'v> {
    api: &'v Api,
    origin: Origin,
    shard: Arc<Shard>,
    schedule: Schedule,
    visitor: Visitor,
    request: v1::OpenSaleRequest,
}

impl Api {
    pub(in crate::api::services) async fn open_sale(
        &self,
        caller: &Caller,
        request: Request<v1::OpenSaleRequest>,
    ) -> Result<v1::Sale, Status> {
        let (origin, mut request) = (Origin::of_request(&request, &self.node.cluster), request.into_inner());
        let id = caller.see_performance("performance", &request.performance)?.to_owned();
        let (visitor, session) = self.check_visitor_session(request.visitor.take()).await?;
        require_buyer_id(&visitor)?;
        let shard = self.find_shard(&id).await?;
        let schedule = shard.read_state(|state| {
            Schedule::read(state.settings(), shard.now(), state.cancelled_at().is_some())
        });
        let sale = SaleVisit { api: self, origin, shard, schedule, visitor, request }.describe_sale().await?;
        Ok(v1::Sale { account: session.map(|session| self.show_account(&session)), ..sale })
    }
}

impl SaleVisit<'_> {
    async fn describe_sale(&self) -> Result<v1::Sale, Status> {
        let (schedule, buyer) = (&self.schedule, self.choose_buyer().await?);
        let (grade, code_problem) = self.find_grade(buyer).await?;
        let (grade, (has_hold, is_waiting)) = (grade.as_ref(), self.read_claims(buyer));
        let (phase, has_claims) = (schedule.find_phase(grade), has_hold || is_waiting);
        let room = phase.and_then(|(_, room)| room.as_deref());
        let time_left = match room {
            Some(room) if self.request.take_turn => self.read_time_left(room, buyer).await,
            _ => None,
        };
        let open = schedule.phases.iter().find(|(phase, _)| phase.opens_at <= schedule.now);
        Ok(v1::Sale {
            account: None,
            buyer_id: buyer.to_string(),
            grade: grade.map(|grade| grade.0.to_string()).unwrap_or_default(),
            code_problem: code_problem.map(Into::into),
            has_claims,
            waiting_room: room.map(names::of_waiting_room).unwrap_or_default(),
            // A buyer needs no admission to pay, or to follow a waitlist.
            must_queue: time_left == Some(prost_types::Duration::default())
                && !has_claims
                && phase.is_some_and(|(phase, _)| !schedule.has_early_allotment(phase, grade)),
            time_left,
            presale_open: open
                .is_some_and(|(phase, _)| !list_grades(phase).is_empty() && !is_presale_of(phase, grade)),
            presale_ahead: phase.is_some_and(|(phase, _)| !is_presale_of(phase, grade))
                && schedule.phases.iter().any(|(phase, _)| !list_grades(phase).is_empty()),
            browser_session: self.open_browser_session(buyer).await?,
        })
    }

    async fn choose_buyer(&self) -> Result<&BuyerId, Status> {
        let Visitor { account_ids, guest, brought_guests, .. } = &self.visitor;
        let takes_guests =
            account_ids.is_empty() || !(self.schedule.requires_sign_in || self.request.account_only);
        let mut ids = account_ids.iter().chain(guest.iter().chain(brought_guests).filter(|_| takes_guests));
        let own = ids.next().ok_or_else(|| Problem::invalid_field("visitor", "needs an id"))?;
        let (mut best, others) = ((BuyerProgress::default(), own), Vec::from_iter(ids));
        if others.is_empty() || self.schedule.has_presale(self.find_member_grade(own).await?.as_ref()) {
            return Ok(own);
        }
        for buyer in others {
            let progress = self.read_progress(buyer).await?;
            if progress > best.0 && !self.is_other_person(buyer, &progress).await? {
                best = (progress, buyer);
            }
        }
        Ok(if best.1 == own || self.read_progress(own).await? >= best.0 { own } else { best.1 })
    }

    /// Whether the browser's guest waits with another address than that of the person who has signed in there.
    async fn is_other_person(&self, buyer: &BuyerId, progress: &BuyerProgress) -> Result<bool, Problem> {
        let has_offer =
            self.shard.read_state(|state| state.holds_of(&buyer.as_str().into()).any(|hold| hold.is_offer));
        if self.visitor.guest.as_ref() != Some(buyer) || !(progress.is_waiting || has_offer) {
            return Ok(false);
        }
        let waiter = TicketHolder::of_waiter(&self.shard.performance().id, buyer.as_str());
        Ok(!self.visitor.has_paid(&self.api.node.contacts.of_holder(waiter).await?))
    }

    async fn read_progress(&self, buyer: &BuyerId) -> Result<BuyerProgress, Status> {
        let (has_hold, is_waiting) = self.read_claims(buyer);
        let has_code = self.schedule.asks_for_grade && self.request.code_buyer_id == buyer.as_str();
        let mut progress = BuyerProgress { has_hold, is_waiting, has_code, ..BuyerProgress::default() };
        let mut rooms = Vec::from_iter(self.schedule.phases.iter().filter_map(|(_, room)| room.as_deref()));
        rooms.dedup();
        for room in rooms {
            let entrant = match self.take_turn(room, buyer).await {
                Err(status) if is_unanswered(&status) => return Err(status),
                outcome => outcome.unwrap_or_default(),
            };
            progress.is_admitted |= entrant.state() == State::Admitted;
            if matches!(entrant.state(), State::BeforeDraw | State::Waiting | State::Ready) {
                progress.queue_number.get_or_insert(Reverse(entrant.number));
            }
        }
        Ok(progress)
    }

    /// Whether the buyer has a hold, and whether a waitlist entry.
    fn read_claims(&self, buyer: &BuyerId) -> (bool, bool) {
        let (buyer, now) = (buyer.as_str().into(), self.shard.now());
        self.shard.read_state(|state| {
            let waiting = list_waitlist_entries(&self.request.performance, state, &buyer);
            let has_hold = state.holds_of(&buyer).any(|hold| state.live_hold(now, hold).is_some());
            (has_hold, !waiting.entries.is_empty() || !waiting.group_entries.is_empty())
        })
    }

    /// The grade of the code, or else the member's, with the code's refusal.
    async fn find_grade(&self, buyer: &BuyerId) -> Result<(Option<Grade>, Option<Problem>), Problem> {
        let v1::OpenSaleRequest { performance, access_code, .. } = &self.request;
        let mut refusal = None;
        if self.schedule.asks_for_grade && !access_code.is_empty() {
            let (performance, code) = (performance.clone(), access_code.clone());
            let redeem = v1::RedeemAccessCodeRequest { performance, buyer_id: buyer.to_string(), code };
            match require_answer(self.api.redeem_access_code(&self.origin.caller, redeem).await)? {
                Ok(redeemed) => return Ok((Some(Grade(redeemed.grade.into())), None)),
                Err(problem) => refusal = Some(problem),
            }
        }
        Ok((self.find_member_grade(buyer).await?, refusal))
    }

    async fn find_member_grade(&self, buyer: &BuyerId) -> Result<Option<Grade>, Problem> {
        if !self.schedule.asks_for_grade || is_guest_id(buyer.as_str()) {
            return Ok(None);
        }
        self.api.look_up_member_grade(buyer.as_str()).await
    }

    /// Zero without an admission, and none if the room does not answer.
    async fn read_time_left(&self, room: &str, buyer: &BuyerId) -> Option<prost_types::Duration> {
        match timeout(TURN_TIME_MAX, self.take_turn(room, buyer)).await.ok()? {
            Ok(entrant)
                if entrant.state() == State::Admitted && entrant.performance == self.request.performance =>
            {
                Some(entrant.remaining.unwrap_or_default())
            }
            Ok(_) => Some(prost_types::Duration::default()),
            Err(status) => reason_of(&status)
                .filter(|reason| *reason == Reason::EntrantNotFound)
                .map(|_| Default::default()),
        }
    }

    /// Asks the node that owns the room, which may be another than that of the performance.
    async fn take_turn(&self, room: &str, buyer: &BuyerId) -> Result<v1::Entrant, Status> {
        let (cluster, performance) = (&self.api.node.cluster, self.request.performance.clone());
        let turn = v1::TakeTurnRequest {
            name: names::of_waiting_room(room),
            buyer_id: buyer.to_string(),
            performance,
        };
        let owner = cluster.view().owner_of(room).and_then(|owner| owner.node.clone());
        let Some(peer) = owner.filter(|node| node.id != *cluster.node()) else {
            return Ok(self.api.take_turn(&self.origin.caller, turn).await?);
        };
        let mut rooms = WaitingRoomsClient::new(
            cluster.peer_channel(&peer.address).map_err(|_| Problem::between_owners())?,
        );
        let call = rooms.take_turn(Request::from_parts(self.origin.peer_metadata(), Extensions::new(), turn));
        match timeout(self.api.config.request_timeout, call).await {
            Ok(Ok(entrant)) => Ok(entrant.into_inner()),
            Ok(Err(status)) if reason_of(&status).is_some() => Err(status),
            _ => Err(Problem::between_owners().into()),
        }
    }

    async fn open_browser_session(&self, buyer: &BuyerId) -> Result<Option<v1::BrowserSession>, Problem> {
        let v1::OpenSaleRequest { performance, origin, .. } = self.request.clone();
        if origin.is_empty() {
            return Ok(None);
        }
        let request = v1::CreateBrowserSessionRequest { performance, buyer_id: buyer.to_string(), origin };
        self.api.browsers.create_browser_session(&self.origin.caller, request).await.map(Some)
    }
}

fn is_unanswered(status: &Status) -> bool {
    let reason = reason_of(status).and_then(|name| Reason::from_str_name(&name));
    reason.is_none_or(|reason| !Problem::new(reason, "").is_refusal())
}
