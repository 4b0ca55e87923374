//! The campaigns of a request.

use std::collections::{HashMap, HashSet};

use earlybird_core::access_codes::stored_code_key;
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{AccessCodeKey, CampaignRow, Fingerprint, NewCampaign, RequestId};
use earlybird_proto::Masked as _;
use earlybird_proto::v1::{self, campaign::Discount, finding::Kind};
use earlybird_text::codes::{fold_code_key, folded_key};
use prost_types::FieldMask;

use super::code_sets::list_stated_codes;
use super::final_dates::{FinalDate, FinalState};
use super::merge::{Versions, keep_same_names, read_mask};
use super::plan::{Plan, RequestPlace, pick};
use super::request::find_id;
use super::scope::{
    PERFORMANCES, SHOW, Scope, StoredScopes, is_scope_stated, refuse_other_show, review_kept_scope,
    review_new_scope, sort_names,
};
use super::writer::{Writer, list_pending, read_versions};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::services::coupons::{
    CAMPAIGN_FIELDS, change_fields, check_own_performances, confine_campaign, describe_access_clash,
    find_access_key, is_unlimited, lacks_order_limit, list_promo_codes, new_campaign, normalize_campaign,
    wire_campaign,
};
use crate::api::services::show_scope::add_missing;
use crate::api::wire::{names, validate};

const SERVER_FIELDS: [&str; 6] = ["name", "issued", "orders", "create_time", "update_time", "etag"];

pub(super) struct StoredCampaigns {
    scopes: StoredScopes,
    /// By name.
    rows: HashMap<String, CampaignRow>,
    /// The names of those from before there were organisers, which their ids do not confine.
    unconfined: HashSet<String>,
    /// By folded key: the name of the campaign with that promo code, and the id of the set with that access code.
    promo_codes: HashMap<String, String>,
    access_codes: HashMap<String, String>,
}

pub(super) async fn read_campaigns(
    api: &Api,
    caller: &Caller,
    request: &v1::ApplyShowRequest,
    dates: &[FinalDate],
) -> Result<StoredCampaigns, Problem> {
    let stated: Vec<&v1::Campaign> =
        request.campaigns.iter().filter_map(|stated| stated.campaign.as_ref()).collect();
    let scopes = stated.iter().map(|campaign| (&campaign.show, &campaign.performances)).collect();
    let scopes = StoredScopes::read(api, caller, scopes, dates).await?;
    let (mut rows, mut unconfined, mut keys) = (HashMap::new(), HashSet::new(), Vec::<AccessCodeKey>::new());
    for campaign in stated {
        let Ok(id) = names::campaign("name", &campaign.name) else { continue };
        rows.extend(api.node.store.campaign(&id.into()).await?.map(|row| (campaign.name.clone(), row)));
        let is_confined = caller.organiser().is_some() || !api.predates_organisers(id).await?;
        unconfined.extend((!is_confined).then(|| campaign.name.clone()));
        if let Ok(Some(key)) = validate::access_code("promo_code", &campaign.promo_code) {
            keys.push(stored_code_key(if is_confined { id } else { "" }, &key));
        }
    }
    let (mut promo_codes, mut access_codes) = (HashMap::new(), HashMap::new());
    if !keys.is_empty() {
        promo_codes = list_promo_codes(&api.node).await?;
        let found = api.node.store.find_access_codes(&keys).await?;
        access_codes.extend(list_stated_codes(request).map(|(key, set)| (key, set.to_owned())));
        for row in found {
            match row.revoked_at {
                None => access_codes.insert(fold_code_key(&row.key.0), row.set.to_string()),
                Some(_) => access_codes.remove(&fold_code_key(&row.key.0)),
            };
        }
    }
    Ok(StoredCampaigns { scopes, rows, unconfined, promo_codes, access_codes })
}

pub(super) fn plan_campaigns(plan: &mut Plan, state: &FinalState<'_>, stored: &StoredCampaigns) {
    let mut promo_codes = stored.promo_codes.clone();
    let accepted: Vec<&str> =
        v1::Campaign::PATHS.iter().copied().filter(|path| !SERVER_FIELDS.contains(path)).collect();
    for (index, stated) in state.request.campaigns.iter().enumerate() {
        let given = stated.campaign.clone().unwrap_or_default();
        let place = RequestPlace { origin: format!("campaigns[{index}]"), name: given.name.clone() };
        if plan.take_checked(&place, names::campaign("name", &given.name)).is_none() {
            continue;
        }
        let paths = read_mask(plan, &place, (&given, stated.stated.as_ref()), &accepted, &SERVER_FIELDS);
        let wanted = pick(&given, &paths);
        let planner =
            CampaignPlanner { place: &place, state, stored, paths: join_alternatives(paths, &wanted) };
        let row = stored.rows.get(&place.name);
        plan.check_etag(&place, &given.etag, &row.map(|row| row.updated_at.to_string()).unwrap_or_default());
        let changed = match row {
            None => planner.plan_creation(plan, wanted),
            Some(row) => planner.plan_change(plan, wanted, row),
        };
        let former_key = row.and_then(|row| row.campaign.promo_key.as_ref());
        if let Some(after) = changed.filter(|after| after.promo_key.as_ref() != former_key) {
            planner.take_promo_code(plan, &after, &mut promo_codes);
        }
    }
}

/// Of two fields that exclude each other, the stated one replaces the other.
fn join_alternatives(mut paths: Vec<String>, wanted: &v1::Campaign) -> Vec<String> {
    let is_amount = matches!(wanted.discount, Some(Discount::AmountMinor(_)));
    let discount = if is_amount { "amount_minor" } else { "percent_basis_points" };
    for path in paths.iter_mut().filter(|path| *path == "amount_minor" || *path == "percent_basis_points") {
        discount.clone_into(path);
    }
    let validity = ["valid_days", "valid_until"].map(str::to_owned);
    if paths.iter().any(|path| validity.contains(path)) {
        paths.extend(validity);
    }
    sort_names(paths)
}

/// The performances are sorted, so that their order is no difference.
fn sort_performances(campaign: v1::Campaign) -> v1::Campaign {
    v1::Campaign { performances: sort_names(campaign.performances), ..campaign }
}

struct CampaignPlanner<'p> {
    place: &'p RequestPlace,
    state: &'p FinalState<'p>,
    stored: &'p StoredCampaigns,
    /// The stated ones.
    paths: Vec<String>,
}

impl CampaignPlanner<'_> {
    fn states(&self, field: &str) -> bool {
        self.paths.iter().any(|path| path == field)
    }

    fn plan_creation(&self, plan: &mut Plan, mut wanted: v1::Campaign) -> Option<NewCampaign> {
        let Self { place, state, stored, ref paths } = *self;
        let (id, now) = (find_id(&place.name), to_store(state.now));
        if !self.states("display_name") {
            id.clone_into(&mut wanted.display_name);
        }
        if !self.states("claimable") {
            wanted.claimable = !wanted.promo_code.is_empty();
        }
        if !self.states("per_member_max") {
            wanted.per_member_max = u32::from(wanted.claimable);
        }
        let scope = Scope { show: wanted.show, performances: wanted.performances };
        let scope = stored.scopes.choose_scope(plan, place, state, (scope, paths));
        review_new_scope(plan, place, (&scope, paths));
        (wanted.show, wanted.performances) = (scope.show, scope.performances);
        self.confine(plan, &mut wanted);
        let opens_at_once = wanted.open_time.is_none();
        let request = v1::CreateCampaignRequest {
            campaign_id: id.to_owned(),
            campaign: Some(wanted),
            ..Default::default()
        };
        let campaign =
            plan.take_checked(place, new_campaign(request, (RequestId([0; 16]), Fingerprint(0)), now))?;
        let row = CampaignRow { campaign, issued: 0, updated_at: now };
        let mut after = plan.take_checked(place, wire_campaign(&row))?;
        // The plan's etag must not depend on the clock.
        (after.create_time, after.update_time, after.etag) = (None, None, String::new());
        after.open_time.take_if(|_| opens_at_once);
        state.merger.remember_new(plan, place, &after, &self.list_merged_paths(&after));
        plan.add_creation(place, after);
        Some(row.campaign)
    }

    /// Returns the campaign as it will be, if it changes.
    fn plan_change(&self, plan: &mut Plan, wanted: v1::Campaign, row: &CampaignRow) -> Option<NewCampaign> {
        let Self { place, state, .. } = *self;
        let present = sort_performances(plan.take_checked(place, wire_campaign(row))?);
        let changed = self.merge_fields(plan, wanted, (row, &present));
        let differs = |field: &&str| !present.has_same(&changed, field);
        let fields: Vec<String> = CAMPAIGN_FIELDS.into_iter().filter(differs).map(str::to_owned).collect();
        let fixed = self.paths.iter().map(String::as_str).filter(|path| !CAMPAIGN_FIELDS.contains(path));
        for field in fixed.filter(differs) {
            plan.refuse(place, field, "cannot change; give the campaign a new id");
        }
        let is_running = row.campaign.ends_at.is_none_or(|end| to_store(state.now) < end);
        if is_running && !is_scope_stated(&self.paths) {
            let kept = Scope { show: present.show.clone(), performances: present.performances.clone() };
            review_kept_scope(plan, place, state, &kept);
        }
        if is_running && lacks_order_limit(&present) && lacks_order_limit(&changed) {
            let message = "counts buyers who only type the promo code; orders_max counts orders".to_owned();
            plan.warn_as(Kind::UnsafeTerms, place, ("stock", message), []);
        }
        if fields.is_empty() {
            return None;
        }
        if !is_scope_stated(&self.paths) {
            refuse_other_show(plan, place, state, &present.performances);
        }
        let row = plan.take_checked(place, change_fields(row, &changed, &fields, to_store(state.now)))?;
        let after = sort_performances(plan.take_checked(place, wire_campaign(&row))?);
        let after = v1::Campaign { etag: present.etag.clone(), update_time: present.update_time, ..after };
        plan.add_update(place, present, after, &CAMPAIGN_FIELDS.map(str::to_owned));
        Some(row.campaign)
    }

    /// Beside a show, the stated performances are only added, because the node keeps adding dates to that list.
    fn list_merged_paths(&self, wanted: &v1::Campaign) -> Vec<String> {
        self.paths.iter().filter(|path| *path != PERFORMANCES || wanted.show.is_empty()).cloned().collect()
    }

    /// The `present` campaign with the stated values that are to be written.
    fn merge_fields(
        &self,
        plan: &mut Plan,
        mut wanted: v1::Campaign,
        (row, present): (&CampaignRow, &v1::Campaign),
    ) -> v1::Campaign {
        let Self { place, state, stored, .. } = *self;
        if wanted.performances.iter().any(|name| present.performances.binary_search(name).is_err()) {
            stored.scopes.check_performances(plan, place, &wanted.performances);
        }
        if self.states(PERFORMANCES) && wanted.show.is_empty() {
            self.confine(plan, &mut wanted);
        }
        respell(&mut wanted, present);
        let stated = self.list_merged_paths(&wanted);
        let mut file = present.clone();
        file.copy_fields(&wanted, &stated);
        let mut file = sort_performances(normalize_campaign(row, file));
        // The file's version becomes the base, which must not change with the figures.
        SERVER_FIELDS.iter().for_each(|field| file.copy_field(&v1::Campaign::default(), field));

        // Without a base, nobody can have changed a field that updates do not reach, or a show that was never set.
        let is_updated = row.updated_at != row.campaign.created_at;
        let may_have_changed = |path: &str| {
            is_updated && CAMPAIGN_FIELDS.contains(&path) && (path != SHOW || !present.show.is_empty())
        };
        let untouched: Vec<String> = stated.iter().filter(|path| !may_have_changed(path)).cloned().collect();
        let versions = Versions { present, file: &file, stated: &stated, untouched: &untouched };
        let mut changed = present.clone();
        changed.copy_fields(&file, &state.merger.merge(plan, place, &versions));

        if !wanted.show.is_empty() && changed.show == wanted.show {
            let mut scope = Scope { show: wanted.show, performances: wanted.performances };
            if scope.show != present.show {
                stored.scopes.add_show_dates(plan, place, state, &mut scope);
            }
            add_missing(&mut changed.performances, &scope.performances);
            self.confine(plan, &mut changed);
        }
        sort_performances(changed)
    }

    /// Keeps the campaign of an organiser to that organiser's performances.
    fn confine(&self, plan: &mut Plan, campaign: &mut v1::Campaign) {
        if !self.stored.unconfined.contains(&self.place.name) {
            let id = find_id(&self.place.name);
            // `read_campaigns` has checked what the real caller may see.
            plan.take_checked(self.place, check_own_performances(&Caller::default(), id, Some(campaign)));
            confine_campaign(id, Some(campaign));
        }
    }

    /// Gives a campaign its new promo code in `promo_codes`. Its former code is then free for a later campaign.
    fn take_promo_code(
        &self,
        plan: &mut Plan,
        campaign: &NewCampaign,
        promo_codes: &mut HashMap<String, String>,
    ) {
        let place = self.place;
        promo_codes.retain(|_, name| *name != place.name);
        let Some(key) = find_access_key(campaign).map(|key| fold_code_key(&key.0)) else { return };
        if let Some(set) = self.stored.access_codes.get(&key) {
            let related = [format!("accessCodeSets/{set}")];
            plan.refuse_as(Kind::CodeTaken, place, ("promo_code", describe_access_clash(set)), related);
        } else if let Some(other) = promo_codes.insert(key, place.name.clone()) {
            let message = format!("{other} already has this promo code");
            plan.refuse_as(Kind::Unspecified, place, ("promo_code", message), [other]);
        }
    }
}

/// Spells names as the node does. Otherwise `vip` for `VIP` would be a difference in every request.
fn respell(wanted: &mut v1::Campaign, present: &v1::Campaign) {
    keep_same_names(&mut wanted.categories, &present.categories);
    keep_same_names(&mut wanted.claim_grades, &present.claim_grades);
    if folded_key(&wanted.promo_code) == folded_key(&present.promo_code) {
        wanted.promo_code.clone_from(&present.promo_code);
    }
}

pub(super) async fn write_campaign(writer: &Writer<'_>, change: &v1::PlannedChange) -> Result<(), Problem> {
    let (Writer { api, caller, .. }, (before, after)) = (writer, read_versions::<v1::Campaign>(change)?);
    let Some(before) = before else {
        let (campaign_id, campaign) = (find_id(&change.name).to_owned(), Some(after.clone()));
        let mut request = v1::CreateCampaignRequest { campaign_id, campaign, request_id: String::new() };
        request.request_id = writer.name_request(&request).to_string();
        return api.create_campaign(caller, request).await.map(drop);
    };
    let present = api.get_campaign(caller, v1::GetCampaignRequest { name: change.name.clone() }).await?;
    let others: Vec<String> = change.fields.iter().filter(|field| *field != PERFORMANCES).cloned().collect();
    let mut paths = list_pending(&present, (before, after), &others)?;
    // The list only grows, and the show may have added dates to it since the plan was made.
    let mut performances = if is_unlimited(after) { Vec::new() } else { present.performances.clone() };
    add_missing(&mut performances, &after.performances);
    if others.len() < change.fields.len() && performances != present.performances {
        paths.push(PERFORMANCES.to_owned());
    }
    if paths.is_empty() {
        return Ok(());
    }
    let mut request = v1::UpdateCampaignRequest {
        campaign: Some(v1::Campaign { etag: present.etag, performances, ..after.clone() }),
        update_mask: Some(FieldMask { paths }),
        request_id: String::new(),
    };
    request.request_id = writer.name_request(&request).to_string();
    api.update_campaign(caller, request).await.map(drop)
}
