//! `coupons`: campaigns and their coupons.

use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::issue_coupons_request::Audience;
use earlybird_proto::v1::{
    Campaign, CreateCampaignRequest, GetCampaignRequest, GetContactRequest, GetMemberRequest,
    IssueCouponRequest, IssueCouponsRequest, ListCampaignsRequest, ListCouponsRequest, ListMembersRequest,
    ListOrdersRequest, MemberList,
};
use earlybird_tables::Notes;
use earlybird_text::money::parse_amount;
use tonic::{Code, Status};
use uuid::Uuid;

use super::jobs::print_started;
use super::pages::read_first;
use super::target::find_scope;
use crate::cli::{CampaignTerms, CouponsCommand, Manner, Recipients};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::id_of;
use crate::output::{Listing, Output};
use crate::rows::{CampaignRow, CouponRow};

pub(super) async fn coupons(on: &Node, manner: Manner, command: CouponsCommand) -> Result<(), Failure> {
    match command {
        CouponsCommand::Campaigns(rows) => {
            let campaigns = read_first(on, rows, ListCampaignsRequest::default()).await?;
            manner.output.print(&Listing::<CampaignRow>::of(campaigns, "no campaigns"))
        }
        CouponsCommand::List { member, rows } => {
            let request = ListCouponsRequest { member_id: member, ..Default::default() };
            manner.output.print(&Listing::<CouponRow>::of(read_first(on, rows, request).await?, "no coupons"))
        }
        CouponsCommand::Create(terms) => create(on, manner.output, terms).await,
        CouponsCommand::Issue(recipients) => issue(on, manner, recipients).await,
    }
}

async fn create(on: &Node, output: Output, terms: CampaignTerms) -> Result<(), Failure> {
    let currency_code = terms.currency.unwrap_or_default().to_ascii_uppercase();
    let amount = terms.amount.map(|amount| parse_amount(&amount, &currency_code)).transpose();
    let amount = amount.map_err(|error| Failure::usage(format!("--amount: {error}")))?;
    let (show, performances) = find_scope(on, &terms.targets).await?;
    // Everybody who types a promo code gets a coupon, so its limit counts orders.
    let (stock, orders_max) = match (&terms.promo_code, terms.stock) {
        (Some(_), Some(stock)) => {
            let orders = u32::try_from(stock).ok().filter(|orders| *orders > 0);
            let refusal =
                || Failure::usage(format!("--stock: with --promo-code it must be 1 to {}", u32::MAX));
            (None, orders.ok_or_else(refusal)?)
        }
        (_, stock) => (stock, 0),
    };
    let campaign_id = id_of(&terms.campaign);
    let campaign = Campaign {
        display_name: terms.name.unwrap_or_else(|| campaign_id.clone()),
        discount: amount.map(Discount::AmountMinor).or(terms.basis_points.map(Discount::PercentBasisPoints)),
        currency_code,
        valid_days: terms.valid_days,
        stock,
        orders_max,
        per_member_max: terms.per_member,
        show,
        performances,
        claimable: terms.claimable || terms.promo_code.is_some(),
        promo_code: terms.promo_code.unwrap_or_default(),
        discounted_seats_max: terms.discounted_seats.unwrap_or(0),
        waives_booking_fee: terms.waive_booking_fee,
        covers_organisers: terms.covers_organisers,
        ..Default::default()
    };
    let request = CreateCampaignRequest {
        campaign_id,
        campaign: Some(campaign),
        request_id: Uuid::new_v4().to_string(),
    };
    let created = on.call(request).await?;
    if created.performances.is_empty() && !created.promo_code.is_empty() {
        eprintln!("Without --for, the promo code is valid for every show.");
    }
    output.print(&CampaignRow::from(created))
}

async fn issue(on: &Node, manner: Manner, recipients: Recipients) -> Result<(), Failure> {
    let Recipients { campaign, mut members, grade, waiting, allow_unknown, .. } = recipients;
    let request_id = Uuid::new_v4().to_string();
    if !allow_unknown {
        require_known_ids(on, &members).await?;
    }
    if let [member] = members.as_slice() {
        let request = IssueCouponRequest { campaign, member_id: member.clone(), request_id };
        let coupon = on.call(request).await?;
        return manner.output.print(&CouponRow::from(coupon));
    }
    if let Some(grade) = &grade {
        require_members(on, grade).await?;
    }
    members.sort_unstable();
    members.dedup();
    let (described, audience) = match grade {
        Some(grade) => (format!("every member of the grade {grade}"), Audience::Grade(grade)),
        None if members.is_empty() => ("every member".to_owned(), Audience::Everyone(true)),
        None => (format!("{} members", members.len()), Audience::Members(MemberList { member_ids: members })),
    };
    let found = on.call(GetCampaignRequest { name: campaign.clone() }).await?;
    let discount = CampaignRow::from(found).describe_discount();
    confirm(manner, &format!("Issue a coupon of {} ({discount} off) to {described}?", id_of(&campaign)))?;
    let request = IssueCouponsRequest { campaign, audience: Some(audience), request_id };
    let job = on.call(request).await?;
    print_started(on, manner, waiting, job).await
}

/// Refuses a mistyped grade, whose job would succeed without issuing a coupon.
async fn require_members(on: &Node, grade: &str) -> Result<(), Failure> {
    let request = ListMembersRequest { grade: grade.to_owned(), page_size: 1, ..Default::default() };
    if is_absent(on.call(request).await.map(|page| page.members.is_empty()))? {
        return Err(Failure::failed(format!("no member has the grade {grade}, so no coupon was issued")));
    }
    Ok(())
}

/// The node issues a coupon to any id, also to a mistyped one or to an address.
async fn require_known_ids(on: &Node, ids: &[String]) -> Result<(), Failure> {
    let mut unknown = Notes::default();
    for id in ids {
        let member = GetMemberRequest { member_id: id.clone() };
        let contact = GetContactRequest { buyer_id: id.clone(), ..Default::default() };
        let orders = ListOrdersRequest {
            parent: "performances/-".into(),
            buyer_id: id.clone(),
            page_size: 1,
            ..Default::default()
        };
        if is_absent(on.call(member).await.map(|_| false))?
            && is_absent(on.call(contact).await.map(|_| false))?
            && is_absent(on.call(orders).await.map(|page| page.orders.is_empty()))?
        {
            unknown.add("ids of no member, contact or order", || id.clone());
        }
    }
    let Some(line) = unknown.into_lines().pop() else { return Ok(()) };
    Err(Failure::failed(format!(
        "{line}. No coupon was issued. `contacts search` finds a buyer's id, and --allow-unknown accepts a future one"
    )))
}

/// Whether a look-up has found nothing. A caller who may not look is not stopped.
fn is_absent(is_empty: Result<bool, Status>) -> Result<bool, Failure> {
    match is_empty {
        Err(status) if status.code() == Code::NotFound => Ok(true),
        Err(status) if status.code() == Code::PermissionDenied => Ok(false),
        is_empty => Ok(is_empty?),
    }
}
