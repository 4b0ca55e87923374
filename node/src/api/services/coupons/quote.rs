//! Calculates the price of a hold, with its tickets and a coupon.

use crate::api::auth::Role;
use earlybird_core::catalog::PerformanceInfo;
use earlybird_core::changes::{sum_taxes, sum_taxes_of_line};
use earlybird_core::coupons::price_seats;
use earlybird_core::sale::shard::{Shard, tax_details};
use earlybird_engine::{Chooser, Grade, SeatCharge, SeatIndex, Settings, apply_coupon, sum_tax_free_minor};
use earlybird_persistence::{BuyerId, HoldId, HoldToken};
use earlybird_proto::v1;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::code_reservation::CountedSeats;
use crate::api::errors::{Problem, Reason, require_answer};
use crate::api::response::wire_ticket_types;
use crate::api::wire::{names, validate};

/// The person who pays a hold online, who need not have its buyer id.
pub(in crate::api::services) struct QuotedPayer {
    pub(in crate::api::services) coupon_owners: Vec<BuyerId>,
    /// The id whose grade counts; none for a guest.
    pub(in crate::api::services) member: Option<BuyerId>,
}

pub(in crate::api::services) struct PayerGrade {
    pub(in crate::api::services) grade: Option<Grade>,
    pub(in crate::api::services) is_of_code: bool,
}

impl Api {
    pub(in crate::api::services) async fn quote_price(
        &self,
        caller: &Caller,
        request: v1::QuotePriceRequest,
    ) -> Result<v1::PriceQuote, Problem> {
        caller.may_see(names::performance_in(&request.hold).unwrap_or_default())?;
        if caller.require_role(Role::Cashier).is_err() {
            caller.may_act_for(&request.buyer_id)?;
        }
        self.quote_hold(caller, request, None).await
    }

    /// The price for the hold's buyer, or for a `payer` who buys online.
    pub(in crate::api::services) async fn quote_hold(
        &self,
        caller: &Caller,
        request: v1::QuotePriceRequest,
        payer: Option<&QuotedPayer>,
    ) -> Result<v1::PriceQuote, Problem> {
        let (id, hold) = names::hold("hold", &request.hold)?;
        let coupon = match request.coupon.as_str() {
            "" => None,
            name => Some(names::coupon("coupon", name)?),
        };
        let (buyer, tickets) = (validate::buyer(request.buyer_id)?, validate::tickets(request.tickets)?);
        let shard = self.find_shard(id).await?;
        let info = shard.performance();
        let refused = |rejection| Problem::from_rejection(rejection, &info.name);
        // 1. Price the tickets by the list that the hold was made under.
        let now = shard.now();
        let (seats, mut charges, terms, is_box_office) = shard.read_state(|state| {
            let view = state.hold(hold).and_then(|view| state.live_hold(now, view));
            let view = view.ok_or_else(|| Problem::new(Reason::HoldNotFound, "no such hold"))?;
            if *view.buyer != buyer {
                return Err(Problem::new(Reason::NotHolder, "the hold belongs to another buyer"));
            }
            let charges = state.price_tickets(hold, view.seats, &tickets).map_err(refused)?;
            // Buyers pay reservations and wins online too, and then have only their own types.
            let is_at_counter = if payer.is_some() {
                false
            } else if state.ballot_turn(&view).is_some() {
                caller.subject().is_some() && caller.is_staff()
            } else {
                state.is_box_office_hold(hold) && caller.require_role(Role::Cashier).is_ok()
            };
            // What may be had is written below: the sale waits here.
            Ok((view.seats.to_vec(), charges, state.terms_in_force().clone(), is_at_counter))
        })?;
        // 2. Check that the buyer may choose these tickets. The grade is looked up only if a type asks for one.
        let settings = terms.settings_of(hold);
        let asks_for_grade =
            settings.ticket_types.iter().any(|known| settings.ticket_asks_for_grade(&known.name));
        let is_needed = charges.iter().any(|charge| settings.ticket_asks_for_grade(&charge.ticket_type));
        let grade = match payer {
            _ if !asks_for_grade || is_box_office => None,
            Some(payer) => {
                self.find_payer_grade(caller, (&shard, hold, &buyer), payer, &request.access_code, is_needed)
                    .await?
                    .grade
            }
            None => {
                let counted = is_needed.then(|| CountedSeats::of_payment(hold, &shard)).flatten();
                match self
                    .resolve_grade(caller, &info.name, &buyer, request.grade, &request.access_code, counted)
                    .await
                {
                    // As in a payment, a code that was revoked after the hold does not stop tickets that need no grade.
                    Err(problem) if problem.reason == Reason::AccessCodeInvalid && !is_needed => None,
                    resolved => resolved?,
                }
            }
        };
        let chooser = if is_box_office { Chooser::BoxOffice } else { Chooser::Buyer(grade.as_ref()) };
        settings.check_choice(chooser, &seats, &charges).map_err(refused)?;
        let amount_minor: i64 = charges.iter().map(SeatCharge::paid_minor).sum();
        // 3. Take off what the coupon is worth.
        if let Some(coupon) = coupon {
            let token = HoldToken { performance: info.id.clone(), hold: HoldId(hold.0) };
            let (buyer, price) = ([(&*buyer.0).into()], price_seats(info, &seats, &charges));
            let owners = payer.map_or(&buyer[..], |payer| &payer.coupon_owners);
            let reserved = self.node.coupons.quote_coupon(coupon, owners, &token, &price, now).await?.0;
            apply_coupon(&info.layout, &seats, &mut charges, &reserved).map_err(refused)?;
        }
        let payable_minor: i64 = charges.iter().map(SeatCharge::paid_minor).sum();
        let taxes = settings.compute_taxes(&charges);
        let (tax_free_minor, taxes) = (sum_tax_free_minor(&taxes), tax_details(&taxes));
        let charges = (0..).zip(seats.iter().zip(charges)).map(|(line, (seat, charge))| v1::SeatCharge {
            taxes: sum_taxes_of_line(&taxes, line),
            ..wire_charge(info, *seat, charge)
        });
        let (payment_provider, payment_organiser) = self.node.payments.name_account(id);
        Ok(v1::PriceQuote {
            payment_provider: payment_provider.to_owned(),
            payment_organiser: payment_organiser.to_owned(),
            amount_minor,
            discount_minor: amount_minor - payable_minor,
            payable_minor,
            currency_code: info.settings.currency.to_string(),
            charges: charges.collect(),
            ticket_types: list_ticket_types(info, settings, chooser),
            taxes: sum_taxes(&taxes),
            tax_free_minor,
        })
    }

    /// The grade of the access code, or else the member's. A refused code fails only if the tickets need it.
    pub(in crate::api::services) async fn find_payer_grade(
        &self,
        caller: &Caller,
        (shard, hold, buyer): (&Shard, earlybird_engine::HoldId, &earlybird_engine::BuyerId),
        payer: &QuotedPayer,
        access_code: &str,
        is_needed: bool,
    ) -> Result<PayerGrade, Problem> {
        let mut refusal = None;
        if !access_code.is_empty() {
            let (name, counted) = (
                &shard.performance().name,
                is_needed.then(|| CountedSeats::of_payment(hold, shard)).flatten(),
            );
            match require_answer(
                self.resolve_grade(caller, name, buyer, String::new(), access_code, counted).await,
            )? {
                Ok(grade) => return Ok(PayerGrade { grade, is_of_code: true }),
                Err(problem) => refusal = Some(problem),
            }
        }
        let grade = match &payer.member {
            Some(member) => self.look_up_member_grade(member.as_str()).await?,
            None => None,
        };
        refusal
            .filter(|_| is_needed && grade.is_none())
            .map_or(Ok(PayerGrade { grade, is_of_code: false }), Err)
    }
}

/// The ticket types of these terms that a party may choose, the ordinary ticket first.
fn list_ticket_types(
    info: &PerformanceInfo,
    settings: &Settings,
    chooser: Chooser<'_>,
) -> Vec<v1::TicketType> {
    let prices = info.layout.categories.iter().zip(&settings.price_minor_by_category);
    let prices =
        prices.map(|(category, &amount_minor)| v1::Price { category: category.to_string(), amount_minor });
    let ordinary = v1::TicketType { prices: prices.collect(), ..Default::default() };
    let others = wire_ticket_types(settings, &info.layout.categories).into_iter();
    std::iter::once(ordinary)
        .chain(others.filter(|known| settings.may_choose(chooser, &known.name)))
        .collect()
}

fn wire_charge(info: &PerformanceInfo, seat: SeatIndex, charge: SeatCharge) -> v1::SeatCharge {
    let category = info.layout.seats.get(seat.as_usize()).map(|place| usize::from(place.category.0));
    let category = category.and_then(|category| info.layout.categories.get(category));
    v1::SeatCharge {
        seat: seat.0,
        category: category.map(ToString::to_string).unwrap_or_default(),
        ticket_type: charge.ticket_type.into(),
        price_minor: charge.price_minor,
        fee_minor: charge.fee_minor,
        discount_minor: charge.discount_minor,
        entry_number: info.layout.entry_number(seat).unwrap_or(0),
        ..Default::default()
    }
}
