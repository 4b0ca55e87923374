//! Sets up the sale of a run through the public API. The seed decides which features it has.

mod hall;
pub(crate) mod offers;
pub(crate) mod terms;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::bail;
use earlybird_proto::time::{duration, timestamp};
use earlybird_proto::v1::change::Type;
use earlybird_proto::{names, v1};
use tokio::time::sleep;

use self::terms::TermsDraft;
use crate::describe::describe_attempt;
use crate::dice::Dice;
use crate::mail_server::address_of;
use crate::methods::{Request, Rpc, message};
use crate::plan::Round;
use crate::receiver::{SIGNING_KEYS, write_secret};
use crate::sale::{CODE_SET, Hall, Sale};
use crate::settings::Profile;
use crate::told::{Attempt, Call, Told};
use crate::wire::{Headers, send};
use crate::world::World;

const ATTEMPTS_MAX: usize = 150;
const RETRY_PAUSE: Duration = Duration::from_millis(200);
/// The dates of birth of members. The first two have their birthday on the first and the second day of a run.
const BIRTH_DATES: [&str; 4] = ["1990-01-15", "2001-01-16", "2004-02-29", ""];

struct Organiser<'w> {
    world: &'w World,
    dice: Dice,
    told: Told,
}

/// Also returns the calls, so that clients can repeat them.
pub(crate) async fn set_up(world: &World, rounds: &[Round]) -> anyhow::Result<(Sale, Told)> {
    let (mut organiser, dice) = (
        Organiser { world, dice: Dice::new(world, "set-up"), told: Told::default() },
        Dice::new(world, "sale"),
    );
    let profile = Profile::of_world(world);
    let hall = Arc::new(organiser.import_hall().await?);
    let buyers: Vec<String> =
        (0..dice.pick(&[6, 12, 20, 40])).map(|number| format!("buyer-{number:02}")).collect();
    let receiver = if dice.roll(0.2) { Some(organiser.put_receiver().await?) } else { None };
    let grades = organiser.import_members(&buyers).await?;

    for buyer in buyers.iter().filter(|_| profile.has_mail) {
        let contact = message!(Contact { buyer_id: buyer.clone(), email: address_of(buyer) });
        organiser.call(message!(UpdateContactRequest { contact: Some(contact) })).await?;
    }
    let mut draft = TermsDraft {
        dice: &dice,
        hall: &hall,
        now_ms: 0,
        room: "",
        is_plain: false,
        has_handovers: profile.has_handovers,
    };
    let mut performances = vec![organiser.create_performance(&mut draft, 0).await?];
    // This read needs an owner node. Without the wait for it, the time of the draw could pass while the cluster is forming.
    organiser
        .call(message!(ListHoldsRequest {
            parent: performances[0].name.clone(),
            buyer_id: "organiser".into()
        }))
        .await?;
    let room = if dice.roll(0.4) { Some(organiser.create_room().await?) } else { None };
    for index in 1..dice.pick(if room.is_some() { &[2, 2, 3] } else { &[1, 1, 2] }) {
        draft.room = room.as_ref().map_or("", |room| &room.name);
        performances.push(organiser.create_performance(&mut draft, index).await?);
    }

    let (mut campaigns, mut codes) = (Vec::new(), Vec::new());
    for index in 0..dice.pick(&[0, 0, 1, 2, 3]) {
        let mut campaign =
            offers::draw_campaign(&dice, index, &performances, world.store_unix_ms().cast_unsigned());
        let campaign_id = format!("offer-{index}");
        campaign.name = names::of_campaign(&campaign_id);
        organiser
            .call(message!(CreateCampaignRequest {
                campaign_id,
                campaign: Some(campaign.clone()),
                request_id: dice.uuid()
            }))
            .await?;
        campaigns.push(campaign);
    }
    for index in 0..dice.pick(&[0, 0, 1, 2]) {
        let request = v1::CreateAccessCodesRequest {
            parent: CODE_SET.into(),
            ..offers::draw_codes(&dice, index, &performances)
        };
        codes.extend(organiser.call(request).await?.access_codes);
    }
    let may_lose_commits = rounds.iter().any(Round::may_lose_commits);
    let has_shows = dice.roll(0.25);
    let has_season = dice.roll(0.3) && !may_lose_commits;
    let sale = Sale {
        profile,
        may_lose_commits,
        hall,
        performances,
        room,
        buyers,
        grades,
        campaigns,
        codes,
        has_shows,
        has_season,
        receiver,
    };
    Ok((sale, organiser.told))
}

impl Organiser<'_> {
    async fn import_hall(&mut self) -> anyhow::Result<Hall> {
        let venue = self.call(hall::draw_venue(&self.dice)).await?;
        let seats = self
            .call(message!(ListSeatsRequest { parent: venue.name.clone(), page_size: 10_000 }))
            .await?
            .seats;
        Ok(Hall { venue, seats })
    }

    async fn put_receiver(&mut self) -> anyhow::Result<v1::Receiver> {
        let types = if self.dice.roll(0.6) {
            vec![Type::Held, Type::Paid, Type::Refunded, Type::CouponIssued]
        } else {
            Vec::new()
        };
        let receiver = message!(Receiver {
            name: names::of_receiver("mails"),
            url: "https://mails.invalid/hooks".into(),
            types: types.into_iter().map(Into::into).collect(),
            secret: write_secret(SIGNING_KEYS[0]),
        });
        self.call(message!(PutReceiverRequest { receiver: Some(receiver.clone()) })).await?;
        Ok(receiver)
    }

    async fn import_members(&mut self, buyers: &[String]) -> anyhow::Result<BTreeMap<String, String>> {
        let draw_member = |member_id| {
            message!(Member {
                member_id,
                grade: self.dice.text(&["vip", "vip", "fan", ""]),
                birth_date: self.dice.text(&BIRTH_DATES)
            })
        };
        let members: Vec<v1::Member> =
            self.dice.pick_some(buyers, 0.6).into_iter().map(draw_member).collect();
        let grades = members.iter().map(|member| (member.member_id.clone(), member.grade.clone())).collect();
        self.call(v1::ImportMembersRequest { members }).await?;
        Ok(grades)
    }

    async fn create_room(&mut self) -> anyhow::Result<v1::WaitingRoom> {
        let dice = &self.dice;
        let room = message!(WaitingRoom {
            tick: Some(duration(dice.between(120..=250).cast_signed())),
            admission_ttl: Some(duration(dice.between(1_000..=6_000).cast_signed())),
            // The nodes have no beacon, so the draw is local.
            draw_time: dice.roll(0.4).then(|| timestamp(self.world.store_unix_ms().cast_unsigned() + 1_000)),
            admissions_per_minute_max: dice.pick(&[0, 0, 120]),
            grades: if dice.roll(0.15) { vec!["vip".into(), "fan".into()] } else { Vec::new() },
        });
        let name = names::of_waiting_room(format_args!("room-{:04x}", dice.below(1 << 16)));
        self.call(v1::CreateWaitingRoomRequest { name, waiting_room: Some(room) }).await
    }

    async fn create_performance(
        &mut self,
        draft: &mut TermsDraft<'_>,
        index: usize,
    ) -> anyhow::Result<v1::Performance> {
        // The id decides the bucket, and so the owner node.
        let performance_id = format!("p{index}-{:04x}", self.dice.below(1 << 16));
        (draft.now_ms, draft.is_plain) = (self.world.store_unix_ms().cast_unsigned(), self.dice.roll(0.2));
        let terms = v1::Performance { name: names::of_performance(&performance_id), ..draft.draw() };
        let request_id = self.dice.uuid();
        self.call(v1::CreatePerformanceRequest {
            performance_id,
            performance: Some(terms.clone()),
            request_id,
        })
        .await?;
        Ok(terms)
    }

    /// Tries the nodes in turn while the cluster is forming. Only the last attempt is recorded.
    async fn call<R: Rpc>(&mut self, request: R) -> anyhow::Result<R::Reply> {
        let (world, request): (_, Arc<Request>) = (self.world, Arc::new(request.into()));
        let mut call = Call {
            client: "organiser".into(),
            performance: None,
            request,
            scanner: None,
            checkout: None,
            first_sent: world.now(),
            attempts: Vec::new(),
        };
        for node in (0..world.nodes()).cycle().take(ATTEMPTS_MAX) {
            let (sent, outcome) =
                (world.now(), send(world.connect(node), &call.request, Headers::default()).await);
            call.attempts = vec![Attempt { node, position: None, sent, ended: world.now(), outcome }];
            let attempt = &call.attempts[0];
            if let Some(reply) = attempt.reply() {
                world.note("set-up", describe_attempt(&call, attempt));
                world.count_answered(call.request.method());
                self.told.calls.push(call);
                return Ok(reply);
            }
            if !attempt.outcome.needs_retry() {
                break;
            }
            sleep(RETRY_PAUSE).await;
        }
        bail!("{}", describe_attempt(&call, &call.attempts[0]))
    }
}
