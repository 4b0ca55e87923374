//! Checks the message of a new campaign, and writes the messages of stored ones.

use earlybird_core::coupons::{ClaimableBy, Discount, Terms, Validity, decode_terms, is_organiser_prefix};
use earlybird_core::runtime::time::{from_store, to_store};
use earlybird_persistence::{
    CampaignId, CampaignRow, CreateOutcome, Fingerprint, NewCampaign, RequestId, SCOPE_PERFORMANCES_MAX,
    UnixMillis,
};
use earlybird_proto::v1::{self, campaign::Discount as WireDiscount};

use super::organiser::{check_own_performances, confine_campaign};
use super::promo_code::check_promo_code;
use super::{CouponMethod, hash_request};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::show_scope::{add_stored_dates, catch_up};
use crate::api::wire::names;
use crate::api::wire::time::{parse_time, wire_time};
use crate::api::wire::validate::{self, AMOUNT_MINOR_MAX};
use crate::api::wire::violations::Violations;

const BASIS_POINTS_MAX: u32 = 10_000;
const VALID_DAYS_MAX: u32 = 3_650;
const STOCK_MAX: u64 = 1_000_000_000;
const NAMES_MAX: usize = 100;

impl Api {
    pub(in crate::api::services) async fn create_campaign(
        &self,
        caller: &Caller,
        mut request: v1::CreateCampaignRequest,
    ) -> Result<v1::Campaign, Problem> {
        caller.may_see(&request.campaign_id)?;
        let now = to_store(self.node.clock.now());
        let request_id = validate::stored_request_id(&std::mem::take(&mut request.request_id))?;
        if let Some(campaign) = &mut request.campaign {
            // Fields that the server sets are ignored, so they must not change the fingerprint.
            campaign.name.clear();
            (campaign.issued, campaign.create_time, campaign.update_time) = (0, None, None);
            campaign.etag.clear();
            campaign.orders = 0;
        }
        let sent = request.clone();
        confine_campaign(&request.campaign_id, request.campaign.as_mut());
        let hash = |request: &v1::CreateCampaignRequest| hash_request(CouponMethod::CreateCampaign, request);
        if let Some(row) = self.node.store.campaign_by_request(request_id).await? {
            let first = [request, sent].into_iter().find(|first| hash(first) == row.campaign.fingerprint);
            return wire_first_answer(first.ok_or_else(Problem::request_id_reused)?, row);
        }
        let mut scoped = request.clone();
        let v1::Campaign { show, performances, .. } = scoped.campaign.get_or_insert_default();
        add_stored_dates(&self.node, caller, ("campaign.show", show), performances).await?;
        check_own_performances(caller, &scoped.campaign_id, scoped.campaign.as_ref())?;
        let new = new_campaign(scoped, (request_id, hash(&request)), now)?;
        let row = CampaignRow { campaign: new, issued: 0, updated_at: now };
        self.check_code_is_free(&row.campaign).await?;
        self.check_code_is_no_access_code(&row.campaign, None).await?;
        let outcome = self.node.store.create_campaign(&row.campaign).await;
        self.node.coupons.forget_open_campaigns();
        match outcome? {
            CreateOutcome::Created => {
                let created = wire_campaign(&row)?;
                catch_up(&self.node, &created.show, &created.performances).await?;
                Ok(created)
            }
            CreateOutcome::Replayed(row) => Ok(wire_first_answer(request, row)?),
            CreateOutcome::RequestIdReused => Err(Problem::request_id_reused()),
            CreateOutcome::AlreadyExists => {
                self.check_code_is_free(&row.campaign).await?;
                let message = format!("there is a campaign named campaigns/{} already", row.campaign.id);
                Err(Problem::new(Reason::CampaignExists, message))
            }
        }
    }

    /// The message of a campaign, with the number of its orders if it limits them.
    pub(super) async fn show_campaign(&self, row: &CampaignRow) -> Result<v1::Campaign, Problem> {
        let mut campaign = wire_campaign(row)?;
        if campaign.orders_max > 0 {
            let orders = self.node.store.count_coupon_orders(&row.campaign.id).await?;
            campaign.orders = orders.try_into().unwrap_or(u32::MAX);
        }
        Ok(campaign)
    }
}

/// The campaign as `request` has created it. After an update only the request has the first terms. If today's checks refuse it, the
/// stored terms take their place.
fn wire_first_answer(
    mut request: v1::CreateCampaignRequest,
    row: CampaignRow,
) -> Result<v1::Campaign, Problem> {
    let NewCampaign { request_id, fingerprint, created_at, .. } = row.campaign;
    let campaign = if row.updated_at == created_at {
        row.campaign
    } else {
        // The request does not have the dates of its show.
        if let Some(first) = request.campaign.as_mut().filter(|first| !first.show.is_empty()) {
            first.performances = wire_campaign(&row)?.performances;
        }
        build_campaign(request, (request_id, fingerprint), created_at, Violations::default())
            .unwrap_or(row.campaign)
    };
    wire_campaign(&CampaignRow { campaign, issued: 0, updated_at: created_at })
}

/// Whether it is valid for all performances, or for all those of an organiser.
pub(in crate::api::services) fn is_unlimited(campaign: &v1::Campaign) -> bool {
    campaign.performances.is_empty() || campaign.performances.iter().any(|name| name.ends_with("--"))
}

/// Whether buyers who only type the promo code can use up the campaign.
pub(in crate::api::services) fn lacks_order_limit(campaign: &v1::Campaign) -> bool {
    !campaign.promo_code.is_empty() && campaign.stock.is_some() && campaign.orders_max == 0
}

/// A stored campaign that has no limit on orders may stay so.
pub(super) fn check_order_limit(before: Option<&v1::Campaign>, after: &v1::Campaign, wrong: &mut Violations) {
    if lacks_order_limit(after) && !before.is_some_and(lacks_order_limit) {
        let what = "counts buyers who only type the promo code; set orders_max, which counts orders";
        wrong.add("campaign.stock", what);
    }
}

/// The fields of a stored campaign with these values, as the node would show them. Invalid values stay as they are.
pub(in crate::api::services) fn normalize_campaign(
    stored: &CampaignRow,
    values: v1::Campaign,
) -> v1::Campaign {
    let NewCampaign { id, request_id, fingerprint, created_at, .. } = &stored.campaign;
    let request = v1::CreateCampaignRequest {
        campaign_id: id.to_string(),
        campaign: Some(values.clone()),
        request_id: String::new(),
    };
    build_campaign(request, (*request_id, *fingerprint), *created_at, Violations::default())
        .and_then(|campaign| wire_campaign(&CampaignRow { campaign, ..stored.clone() }))
        .unwrap_or(values)
}

/// Checks every field, and lists all invalid ones in one error. `performances` must have the dates of `show` already.
pub(in crate::api::services) fn new_campaign(
    request: v1::CreateCampaignRequest,
    stamp: (RequestId, Fingerprint),
    now: UnixMillis,
) -> Result<NewCampaign, Problem> {
    let mut wrong = Violations::default();
    request.campaign.iter().for_each(|campaign| check_order_limit(None, campaign, &mut wrong));
    build_campaign(request, stamp, now, wrong)
}

/// The checks that every stored campaign passes. The error also lists what is `wrong` already.
pub(super) fn build_campaign(
    request: v1::CreateCampaignRequest,
    (request_id, fingerprint): (RequestId, Fingerprint),
    now: UnixMillis,
    mut wrong: Violations,
) -> Result<NewCampaign, Problem> {
    wrong.check_field(names::chosen_id("campaign_id", &request.campaign_id));
    let wire = request.campaign.unwrap_or_default();
    wrong.check_field(validate::display_name("campaign.display_name", &wire.display_name));
    let terms = check_terms(&wire, &mut wrong);
    let opens_at = check_time("campaign.open_time", wire.open_time.as_ref(), &mut wrong);
    let ends_at = check_time("campaign.end_time", wire.end_time.as_ref(), &mut wrong);
    if ends_at.is_some_and(|ends_at| ends_at <= opens_at.unwrap_or(now)) {
        wrong.add("campaign.end_time", "must be after open_time and in the future");
    }
    if wire.stock.is_some_and(|stock| stock > STOCK_MAX) {
        wrong.add("campaign.stock", format!("must be at most {STOCK_MAX}"));
    }
    if wire.birthday && wire.per_member_max != 0 {
        wrong.add("campaign.per_member_max", "must be 0 for a birthday campaign, which grants one a year");
    }
    if wire.claimable && !wire.birthday && wire.per_member_max == 0 {
        wrong.add(
            "campaign.per_member_max",
            "must be at least 1 if claimable is true: one buyer could take them all",
        );
    }
    wrong.into_result(Reason::InvalidCampaign)?;
    let promo_key = terms.promo_key(&request.campaign_id);
    let terms = terms.encode().into();
    Ok(NewCampaign {
        id: CampaignId::from(request.campaign_id),
        request_id,
        fingerprint,
        display_name: wire.display_name.into(),
        terms,
        stock: wire.stock,
        per_member_max: Some(wire.per_member_max).filter(|max| *max > 0),
        opens_at: opens_at.unwrap_or(now),
        ends_at,
        returns_on_refund: wire.returns_on_refund,
        is_birthday: wire.birthday,
        promo_key,
        created_at: now,
    })
}

fn check_time(
    field: &str,
    wire: Option<&prost_types::Timestamp>,
    wrong: &mut Violations,
) -> Option<UnixMillis> {
    let at = wrong.check_value(field, wire.map(parse_time).transpose())??;
    Some(to_store(at))
}

/// Checks the terms of the coupons. The result may be used only if `wrong` stays empty.
fn check_terms(wire: &v1::Campaign, wrong: &mut Violations) -> Terms {
    let discount = check_discount(wire, wrong);
    for (field, amount) in [
        ("campaign.discount_max_minor", wire.discount_max_minor),
        ("campaign.spend_min_minor", wire.spend_min_minor),
    ] {
        if !(0..=AMOUNT_MINOR_MAX).contains(&amount) {
            wrong.add(field, format!("must be 0 to {AMOUNT_MINOR_MAX}"));
        }
    }
    let valid_from = check_time("campaign.valid_from", wire.valid_from.as_ref(), wrong);
    Terms {
        currency: check_currency(wire, discount, wrong),
        discount,
        discount_max_minor: Some(wire.discount_max_minor).filter(|max| *max > 0),
        spend_min_minor: wire.spend_min_minor,
        valid_from: valid_from.map(|at| at.0),
        validity: check_validity(wire, valid_from, wrong),
        categories: check_categories(&wire.categories, wrong),
        performances: check_performances(&wire.performances, wrong),
        is_for_house_alone: wire.performances.is_empty() && !wire.covers_organisers,
        show: check_show(wire, wrong),
        claimable_by: check_claimable_by(wire, wrong),
        promo_code: check_promo_code(wire, wrong),
        discounted_seats_max: wire.discounted_seats_max,
        waives_booking_fee: wire.waives_booking_fee,
        orders_max: Some(wire.orders_max).filter(|max| *max > 0),
    }
}

fn check_discount(wire: &v1::Campaign, wrong: &mut Violations) -> Discount {
    match wire.discount {
        Some(WireDiscount::PercentBasisPoints(basis_points)) => {
            if !(1..=BASIS_POINTS_MAX).contains(&basis_points) {
                wrong.add("campaign.percent_basis_points", format!("must be 1 to {BASIS_POINTS_MAX}"));
            }
            Discount::Percent { basis_points }
        }
        Some(WireDiscount::AmountMinor(amount_minor)) => {
            if !(1..=AMOUNT_MINOR_MAX).contains(&amount_minor) {
                wrong.add("campaign.amount_minor", format!("must be 1 to {AMOUNT_MINOR_MAX}"));
            }
            if wire.discount_max_minor != 0 {
                wrong.add("campaign.discount_max_minor", "must be 0 for an amount, which is its own maximum");
            }
            Discount::Fixed { amount_minor }
        }
        None if wire.waives_booking_fee => {
            if wire.discount_max_minor != 0 {
                wrong.add(
                    "campaign.discount_max_minor",
                    "must be 0 for a campaign that only waives the booking fee",
                );
            }
            Discount::Nothing
        }
        None => {
            wrong.add("campaign.discount", "percent_basis_points or amount_minor must be set");
            Discount::Percent { basis_points: 0 }
        }
    }
}

fn check_currency(wire: &v1::Campaign, discount: Discount, wrong: &mut Violations) -> Option<Box<str>> {
    let field = "campaign.currency_code";
    let code = wire.currency_code.as_str();
    if code.is_empty() {
        let has_amounts = matches!(discount, Discount::Fixed { .. })
            || wire.discount_max_minor > 0
            || wire.spend_min_minor > 0;
        if has_amounts {
            wrong.add(field, "required when an amount is set");
        }
        return None;
    }
    wrong.check_field(validate::currency_code(field, code));
    Some(code.into())
}

fn check_validity(wire: &v1::Campaign, valid_from: Option<UnixMillis>, wrong: &mut Violations) -> Validity {
    let until = check_time("campaign.valid_until", wire.valid_until.as_ref(), wrong);
    match (until, wire.valid_days) {
        (Some(until), 0) => {
            if valid_from.is_some_and(|from| until <= from) {
                wrong.add("campaign.valid_until", "must be after valid_from");
            }
            Validity::Until(until.0)
        }
        (None, days) => {
            // An invalid `valid_until` is in the violations already.
            if wire.valid_until.is_none() && !(1..=VALID_DAYS_MAX).contains(&days) {
                wrong.add(
                    "campaign.valid_days",
                    format!("valid_until, or 1 to {VALID_DAYS_MAX} days, must be set"),
                );
            }
            Validity::Days(days)
        }
        (Some(until), _) => {
            wrong.add("campaign.valid_days", "must be 0 when valid_until is set");
            Validity::Until(until.0)
        }
    }
}

fn check_categories(wire: &[String], wrong: &mut Violations) -> Vec<Box<str>> {
    check_count("campaign.categories", wire, NAMES_MAX, wrong);
    for (index, category) in wire.iter().enumerate().take(NAMES_MAX) {
        if category.is_empty() || category.len() > 1_000 {
            wrong.add(format!("campaign.categories[{index}]"), "must be the name of a seat category");
        }
    }
    wire.iter().map(|category| category.as_str().into()).collect()
}

fn check_performances(wire: &[String], wrong: &mut Violations) -> Vec<Box<str>> {
    check_count("campaign.performances", wire, SCOPE_PERFORMANCES_MAX, wrong);
    let mut found = Vec::new();
    for (index, name) in wire.iter().enumerate().take(SCOPE_PERFORMANCES_MAX) {
        // All of an organiser.
        if let Some(own) = name.strip_prefix("performances/").filter(|id| is_organiser_prefix(id)) {
            found.push(own.into());
            continue;
        }
        match names::performance("performances", name) {
            Ok(id) => found.push(id.into()),
            Err(_) => wrong.add(
                format!("campaign.performances[{index}]"),
                "must have the form performances/{performance}",
            ),
        }
    }
    found
}

fn check_show(wire: &v1::Campaign, wrong: &mut Violations) -> Option<Box<str>> {
    if wire.show.is_empty() {
        return None;
    }
    wrong.check_field(names::show("campaign.show", &wire.show)).map(Into::into)
}

fn check_claimable_by(wire: &v1::Campaign, wrong: &mut Violations) -> ClaimableBy {
    if wire.claimable && wire.birthday {
        wrong.add(
            "campaign.claimable",
            "must be false for a birthday campaign, which issues one on each birthday",
        );
    }
    let field = "campaign.claim_grades";
    check_count(field, &wire.claim_grades, NAMES_MAX, wrong);
    for (index, grade) in wire.claim_grades.iter().enumerate().take(NAMES_MAX) {
        let form = if grade.is_empty() { Err("required".to_owned()) } else { validate::grade_form(grade) };
        wrong.check_value(format!("{field}[{index}]"), form);
    }
    match (wire.claimable, wire.claim_grades.as_slice()) {
        (false, []) => ClaimableBy::Nobody,
        (true, []) => ClaimableBy::Everyone,
        (false, _) => {
            wrong.add(field, "must be empty unless claimable is true");
            ClaimableBy::Nobody
        }
        (true, grades) => {
            ClaimableBy::Grades(grades.iter().map(|grade| grade.to_ascii_lowercase().into()).collect())
        }
    }
}

fn check_count(field: &str, names: &[String], max: usize, wrong: &mut Violations) {
    if names.len() > max {
        wrong.add(field, format!("has {} entries, at most {max} are accepted", names.len()));
    }
}

pub(in crate::api::services) fn wire_campaign(row: &CampaignRow) -> Result<v1::Campaign, Problem> {
    let CampaignRow { campaign, issued, updated_at } = row;
    let terms = decode_terms(row)?;
    let at = |at: UnixMillis| Some(wire_time(from_store(at)));
    let discount = match terms.discount {
        Discount::Percent { basis_points } => Some(WireDiscount::PercentBasisPoints(basis_points)),
        Discount::Fixed { amount_minor } => Some(WireDiscount::AmountMinor(amount_minor)),
        Discount::Nothing => None,
    };
    let (valid_until, valid_days) = match terms.validity {
        Validity::Until(until) => (at(UnixMillis(until)), 0),
        Validity::Days(days) => (None, days),
    };
    let (claimable, claim_grades) = match terms.claimable_by {
        ClaimableBy::Nobody => (false, Vec::new()),
        ClaimableBy::Everyone => (true, Vec::new()),
        ClaimableBy::Grades(grades) => (true, grades.into_iter().map(String::from).collect()),
    };
    Ok(v1::Campaign {
        name: names::of_campaign(&campaign.id),
        display_name: campaign.display_name.to_string(),
        discount,
        currency_code: terms.currency.map(String::from).unwrap_or_default(),
        discount_max_minor: terms.discount_max_minor.unwrap_or(0),
        spend_min_minor: terms.spend_min_minor,
        valid_from: terms.valid_from.and_then(|from| at(UnixMillis(from))),
        valid_until,
        valid_days,
        stock: campaign.stock,
        per_member_max: campaign.per_member_max.unwrap_or(0),
        categories: terms.categories.into_iter().map(String::from).collect(),
        performances: terms.performances.iter().map(names::of_performance).collect(),
        covers_organisers: terms.performances.is_empty() && !terms.is_for_house_alone,
        returns_on_refund: campaign.returns_on_refund,
        birthday: campaign.is_birthday,
        open_time: at(campaign.opens_at),
        end_time: campaign.ends_at.and_then(at),
        issued: *issued,
        create_time: at(campaign.created_at),
        update_time: at(*updated_at),
        claimable,
        claim_grades,
        etag: updated_at.to_string(),
        promo_code: terms.promo_code.map(String::from).unwrap_or_default(),
        discounted_seats_max: terms.discounted_seats_max,
        waives_booking_fee: terms.waives_booking_fee,
        orders_max: terms.orders_max.unwrap_or(0),
        orders: 0,
        show: terms.show.as_deref().map(names::of_show).unwrap_or_default(),
    })
}

#[cfg(test)]
#[path = "campaign_tests.rs"]
mod tests;
