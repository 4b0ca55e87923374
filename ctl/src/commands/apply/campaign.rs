//! The coupon campaigns of a file.

use earlybird_proto::names::of_campaign;
use earlybird_proto::v1::{
    Campaign, CreateCampaignRequest, GetCampaignRequest, UpdateCampaignRequest, ValidateCampaignRequest,
};

use super::scope::find_scope;
use super::spelling::respell_campaign;
use super::steps::{Review, Wanted, late_refusal, mask, request_id};
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{FieldChange, SaleFile, Section};

/// The fields that `UpdateCampaign` accepts.
const CHANGING_FIELDS: [&str; 12] = [
    "display_name",
    "valid_until",
    "valid_days",
    "stock",
    "per_member_max",
    "performances",
    "open_time",
    "end_time",
    "claimable",
    "claim_grades",
    "promo_code",
    "orders_max",
];

pub(super) type WantedCampaign<'f> = Wanted<'f, Campaign>;

pub(super) async fn compare_campaign<'f>(
    on: &Node,
    file: &SaleFile,
    section: &'f Section,
    review: &mut Review,
) -> Result<WantedCampaign<'f>, Failure> {
    let name = of_campaign(&section.id);
    let request = GetCampaignRequest { name: name.clone() };
    let present = review.take_found(section, on.call(request).await)?;
    let (exists, before) = (present.is_some(), present.unwrap_or_default());
    let mut base = before.clone();
    if !exists {
        base.display_name.clone_from(&section.id);
        base.claimable = section.has_field("promo_code");
        base.per_member_max = u32::from(base.claimable);
    }
    // The two fields exclude each other, so the one in the file replaces the other.
    if section.has_field("valid_until") || section.has_field("valid_days") {
        (base.valid_until, base.valid_days) = (None, 0);
    }
    let mut wanted = section.change(&base)?;
    if section.has_field("performances") {
        wanted.performances = find_scope(on, file, section, &wanted.performances, review).await?;
    }
    respell_campaign(&mut wanted, &before);
    // The node validates a campaign only in a file without errors, so the likely omissions are found here.
    if wanted.discount.is_none() && !wanted.waives_booking_fee && !section.has_field("percent_basis_points") {
        section.add_fault(
            &mut review.faults,
            "amount_minor",
            "percent_basis_points, amount_minor or waives_booking_fee is needed",
        );
    }
    if wanted.valid_days == 0 && wanted.valid_until.is_none() && !section.has_field("valid_until") {
        section.add_fault(&mut review.faults, "valid_days", "valid_days or valid_until is needed");
    }
    let changes = section.compare(&before, &wanted)?;
    for change in changes.iter().filter(|change| exists && !CHANGING_FIELDS.contains(&change.outer_field())) {
        let (field, FieldChange { before, .. }) = (change.outer_field(), change);
        let value = if before.is_empty() { String::new() } else { format!(" from {before}") };
        let cause = format!("{field} cannot change{value}; give the campaign a new id");
        section.add_fault(&mut review.faults, field, cause);
    }
    Ok(Wanted { section, name, exists, wanted, changes })
}

pub(super) async fn validate_campaign(
    on: &Node,
    campaign: &WantedCampaign<'_>,
    earlier: &[WantedCampaign<'_>],
    review: &mut Review,
) -> Result<(), Failure> {
    // After another error, the node would only repeat it.
    if !review.can_validate || campaign.changes.is_empty() || !review.faults.is_empty() {
        return Ok(());
    }
    let name = |one: &WantedCampaign<'_>| Campaign { name: one.name.clone(), ..one.wanted.clone() };
    let request = ValidateCampaignRequest {
        campaign: Some(name(campaign)),
        update_mask: campaign.exists.then(|| mask(&campaign.changes)),
        planned_campaigns: earlier
            .iter()
            .map(|one| Campaign { performances: Vec::new(), ..name(one) })
            .collect(),
    };
    review.take_verdict(campaign.section, on.call(request).await.map(drop))
}

pub(super) async fn put_campaign(on: &Node, campaign: WantedCampaign<'_>) -> Result<(), Failure> {
    let Wanted { section, exists, wanted, changes, .. } = campaign;
    if changes.is_empty() {
        return Ok(());
    }
    let (campaign, request_id) = (Some(wanted), request_id());
    let put = if exists {
        let request = UpdateCampaignRequest { campaign, update_mask: Some(mask(&changes)), request_id };
        on.call(request).await
    } else {
        let request = CreateCampaignRequest { campaign_id: section.id.clone(), campaign, request_id };
        on.call(request).await
    };
    put.map(drop).map_err(|status| late_refusal(section, status))
}
