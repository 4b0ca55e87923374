//! The `Members` service.

use std::collections::HashMap;
use std::sync::Arc;

use earlybird_core::contacts::{AddressRefusal, ContactImport, ContactReader, ListedContact};
use earlybird_core::members::{
    FieldChange, MemberChange, parse_birth_date, show_birth_date, stored_buyer_id,
};
use earlybird_core::runtime::time::{from_store, to_calendar, to_store};
use earlybird_engine::Timestamp;
use earlybird_persistence::{BuyerId, ContactRow, MEMBERS_MAX, MemberFilter, MemberRow};
use earlybird_proto::v1;
use earlybird_text::contacts::email_key;
use earlybird_text::names::{Matching, comparison_key, is_invisible};
use futures::stream::BoxStream;
use jiff::civil::Date;
use tonic::{Request, Status, Streaming};

use super::contact_fields::set_fields;
use super::order_contacts::follow_buyer::PendingReissues;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::forwarding::Origin;
use crate::api::stream_end::StreamEnd;
use crate::api::wire::page::Listing;
use crate::api::wire::time::wire_time;
use crate::api::wire::validate;

const MEMBERS: Listing = Listing { name: "members", size_default: 50, size_max: 1_000 };
/// Most invalid members that are listed in the reply to one message.
const FAULTS_TOLD_MAX: usize = 100;

struct Import {
    api: Arc<Api>,
    origin: Origin,
    messages: Streaming<v1::ImportMembersRequest>,
    /// The totals so far, and the faults of the present message.
    progress: v1::ImportMembersResponse,
    /// What ends the import before its client does.
    end: StreamEnd,
}

/// A valid row of a message.
struct CheckedMember {
    /// Counted from 1 over all messages.
    row: u64,
    change: MemberChange,
    listed: ListedContact,
}

impl Import {
    /// Waits for the next message and stores its members; none when the client has closed its side.
    async fn next(&mut self) -> Result<Option<v1::ImportMembersResponse>, Status> {
        let message = tokio::select! {
            problem = &mut self.end => return Err(problem.into()),
            message = self.messages.message() => message?,
        };
        let Some(message) = message else { return Ok(None) };
        if message.members.len() > MEMBERS_MAX {
            let what = format!("has {} entries, at most {MEMBERS_MAX} in a message", message.members.len());
            return Err(Problem::invalid_field("members", what).into());
        }
        self.store_members(message.members).await?;
        let [faults, contact_faults] =
            [&mut self.progress.faults, &mut self.progress.contact_faults].map(take_first_faults);
        Ok(Some(v1::ImportMembersResponse { faults, contact_faults, ..self.progress.clone() }))
    }

    async fn store_members(&mut self, members: Vec<v1::Member>) -> Result<(), Problem> {
        let node = Arc::clone(&self.api.node);
        let now = node.clock.now();
        let mut members = self.check_members(members, now);
        let ids = members.iter_mut().map(|member| &mut member.change.id).collect();
        node.members.unify_address_ids(ids).await?;
        self.reject_conflicts(&mut members);

        let (mut changes, mut contacts, mut address_rows) = (Vec::new(), Vec::new(), Vec::new());
        for CheckedMember { row, change, mut listed } in members {
            listed.contact.buyer = change.id.clone();
            if !listed.contact.email.is_empty() {
                address_rows.push((row, change.id.clone()));
            }
            contacts.extend(Some(listed).filter(|listed| !listed.contact.is_blank()));
            changes.push(change);
        }
        if !contacts.is_empty() {
            let mut reissues = PendingReissues::default();
            for change in node.contacts.preview_import(&contacts).await? {
                self.api.correct_orders_of_buyer(&self.origin, &change, &mut reissues).await?;
            }
            let import = node.contacts.import(&contacts, to_store(now));
            let ContactImport { written, former, refusals } =
                self.api.store_and_reissue(&self.origin, reissues, import).await?;
            self.progress.contacts_written += written;
            node.mail.tell_former_addresses(former).await?;
            for (row, id) in address_rows {
                let fault =
                    refusals.get(&id).map(|refusal| new_fault(row, "email", describe_refusal(*refusal)));
                self.progress.contact_faults.extend(fault);
            }
        }
        let cause = self.origin.caller.name_as_cause(None);
        self.progress.written += node.members.import(&changes, to_store(now), cause).await?;
        let births = changes.iter().filter_map(|change| match change.birth {
            FieldChange::Set(birth) => Some(birth.day),
            FieldChange::Keep | FieldChange::Clear => None,
        });
        node.coupons.catch_up_on_birthdays(&node.jobs, births).await?;
        metrics::counter!("earlybird_members_imported_total").increment(changes.len() as u64);
        Ok(())
    }

    fn check_members(&mut self, members: Vec<v1::Member>, now: Timestamp) -> Vec<CheckedMember> {
        let (today, mut checked) = (latest_date(now), Vec::new());
        for mut member in members {
            self.progress.received += 1;
            let row = self.progress.received;
            let v1::MemberContact { name, email, phone, language, overrides_sign_in } =
                member.contact.take().unwrap_or_default();
            match check_member(member, today) {
                Ok(change) => {
                    let mut contact =
                        ContactRow { updated_at: to_store(now), ..ContactRow::blank(change.id.clone(), "") };
                    let faults = set_fields(&mut contact, [&name, &email, &phone, &language].map(Some));
                    let faults = faults.into_iter().map(|(field, what)| new_fault(row, field, what));
                    self.progress.contact_faults.extend(faults);
                    checked.push(CheckedMember {
                        row,
                        change,
                        listed: ListedContact { contact, overrides_sign_in },
                    });
                }
                Err((field, description)) => self.reject(row, field, &description),
            }
        }
        checked
    }

    /// Leaves out all rows of a member if two of them contradict each other, because nothing tells which one is right.
    fn reject_conflicts(&mut self, members: &mut Vec<CheckedMember>) {
        let mut conflicts = HashMap::new();
        for (field, ids) in [
            ("email", find_conflicts(members, CheckedMember::address_key)),
            ("birth_date", find_conflicts(members, |member| member.change.birth.stated())),
            ("grade", find_conflicts(members, |member| member.change.grade.stated())),
        ] {
            conflicts.extend(ids.into_iter().map(|id| (id, field)));
        }
        members.retain(|member| {
            let Some(field) = conflicts.get(&member.change.id) else { return true };
            self.reject(member.row, field, "differs between the rows of this member; keep one row");
            false
        });
    }

    fn reject(&mut self, row: u64, field: &str, description: &str) {
        self.progress.rejected += 1;
        self.progress.faults.push(new_fault(row, field, description));
    }
}

impl CheckedMember {
    fn address_key(&self) -> Option<String> {
        Some(email_key(&self.listed.contact.email)).filter(|key| !key.is_empty())
    }
}

/// The members whose rows state different values of one field.
fn find_conflicts<'m, T: PartialEq>(
    members: &'m [CheckedMember],
    read_field: impl Fn(&'m CheckedMember) -> Option<T>,
) -> Vec<BuyerId> {
    let (mut values, mut conflicts) = (HashMap::new(), Vec::new());
    for member in members {
        let (id, Some(value)) = (&member.change.id, read_field(member)) else { continue };
        if values.get(id).is_some_and(|earlier| *earlier != value) {
            conflicts.push(id.clone());
        }
        values.insert(id, value);
    }
    conflicts
}

fn new_fault(row: u64, field: &str, description: &str) -> v1::MemberFault {
    v1::MemberFault { row, field: field.to_owned(), description: description.to_owned() }
}

fn take_first_faults(faults: &mut Vec<v1::MemberFault>) -> Vec<v1::MemberFault> {
    faults.sort_by_key(|fault| fault.row);
    faults.truncate(FAULTS_TOLD_MAX);
    std::mem::take(faults)
}

fn describe_refusal(refusal: AddressRefusal) -> &'static str {
    match refusal {
        AddressRefusal::MemberHasChosen => {
            "the member has verified another address, or an administrator has set one, which stays"
        }
        AddressRefusal::Taken => "signs in as another member, who keeps that sign-in",
    }
}

/// Checks one member. An error has the invalid field and its description.
fn check_member(member: v1::Member, today: Date) -> Result<MemberChange, (&'static str, String)> {
    check_member_id(&member.member_id).map_err(|what| ("member_id", what))?;
    validate::grade_form(&member.grade).map_err(|what| ("grade", what))?;
    let birth = match member.birth_date.as_str() {
        "" if member.clears_birth_date => FieldChange::Clear,
        "" => FieldChange::Keep,
        text => FieldChange::Set(parse_birth_date(text, today).map_err(|what| ("birth_date", what))?),
    };
    let grade = match normalise_grade(&member.grade).as_str() {
        "" if member.clears_grade => FieldChange::Clear,
        "" => FieldChange::Keep,
        grade => FieldChange::Set(grade.into()),
    };
    Ok(MemberChange { id: stored_buyer_id(member.member_id).into_owned().into(), grade, birth })
}

/// Ids are compared byte by byte, so a member whose id has stray characters from a file would never match its buyer.
fn check_member_id(id: &str) -> Result<(), String> {
    validate::buyer_form(id)?;
    if id.contains('\u{feff}') {
        return Err("has a byte order mark (U+FEFF); remove it".to_owned());
    }
    let mut ends = id.chars().next().into_iter().chain(id.chars().next_back());
    match ends.find(|end| end.is_whitespace() || is_invisible(*end)) {
        Some(stray) => Err(format!(
            "starts or ends with a space or an invisible character (U+{:04X}); remove it",
            u32::from(stray)
        )),
        None => Ok(()),
    }
}

/// The spelling in which a member's grade is stored and shown.
fn normalise_grade(grade: &str) -> String {
    let lower = grade.trim().to_lowercase();
    // Case folding turns these two lower-case letters into `ss` and `σ`, which would misspell the grade.
    if lower.contains(['ß', 'ς']) { lower } else { comparison_key(grade, Matching::Name) }
}

/// Today's date in the time zone that is furthest ahead. No valid birth date is later.
fn latest_date(now: Timestamp) -> Date {
    const HOURS_AHEAD_MS: u64 = 14 * 3_600_000;
    let ahead = to_calendar(Timestamp(now.0.saturating_add(HOURS_AHEAD_MS)));
    ahead.to_zoned_datetime(jiff::tz::TimeZone::UTC).date()
}

/// An organiser needs a member's grade, but not the birth date.
pub(super) fn show_member(caller: &Caller, member: MemberRow) -> v1::Member {
    wire_member(&MemberRow {
        birth: member.birth.filter(|_| caller.as_reader() == ContactReader::House),
        ..member
    })
}

fn wire_member(member: &MemberRow) -> v1::Member {
    v1::Member {
        member_id: member.id.to_string(),
        grade: member.grade.as_deref().unwrap_or_default().to_owned(),
        birth_date: member.birth.map(show_birth_date).unwrap_or_default(),
        update_time: Some(wire_time(from_store(member.updated_at))),
        ..Default::default()
    }
}

impl Api {
    pub(super) async fn import_members(
        self: &Arc<Self>,
        caller: &Caller,
        request: Request<Streaming<v1::ImportMembersRequest>>,
    ) -> Result<BoxStream<'static, Result<v1::ImportMembersResponse, Status>>, Problem> {
        let import = Import {
            end: self.end_of_stream(caller),
            api: Arc::clone(self),
            origin: Origin::of_request(&request, &self.node.cluster),
            messages: request.into_inner(),
            progress: v1::ImportMembersResponse::default(),
        };
        // The client's reads drive the import: while it does not read replies, no messages are read either.
        let answers = futures::stream::try_unfold(import, async |mut import: Import| {
            Ok(import.next().await?.map(|answer| (answer, import)))
        });
        Ok(Box::pin(answers))
    }

    pub(super) async fn get_member(
        &self,
        caller: &Caller,
        request: v1::GetMemberRequest,
    ) -> Result<v1::Member, Problem> {
        let id = validate::member(request.member_id)?;
        caller.may_act_for(id.as_str())?;
        let found = self.node.store.member(&id).await?;
        let member = found.ok_or_else(|| Problem::new(Reason::MemberNotFound, "no such member"))?;
        Ok(show_member(caller, member))
    }

    pub(super) async fn list_members(
        &self,
        _: &Caller,
        request: v1::ListMembersRequest,
    ) -> Result<v1::ListMembersResponse, Problem> {
        let grade = validate::grade(request.grade)?;
        let parent = grade.as_ref().map_or("", |grade| &grade.0);
        let (size, after) = MEMBERS.check_page(parent, request.page_size, &request.page_token)?;
        let filter = grade.as_ref().map_or(MemberFilter::All, |grade| MemberFilter::Grade(grade.0.clone()));
        // One row more than fits shows whether there is a next page.
        let mut rows =
            self.node.store.list_members(&filter, after.map(Into::into).as_ref(), size + 1).await?;
        let next_page_token = MEMBERS.cut_page(parent, &mut rows, size, |row| row.id.to_string());
        Ok(v1::ListMembersResponse { members: rows.iter().map(wire_member).collect(), next_page_token })
    }

    pub(super) async fn delete_member(
        &self,
        caller: &Caller,
        request: v1::DeleteMemberRequest,
    ) -> Result<v1::DeleteMemberResponse, Problem> {
        let id = validate::member(request.member_id)?;
        self.node.members.delete_member(&id, caller.name_as_cause(Some(id.as_str()))).await?;
        Ok(v1::DeleteMemberResponse {})
    }
}
