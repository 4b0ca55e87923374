//! The `Members` service.

use std::sync::Arc;

use earlybird_core::contacts::ContactReader;
use earlybird_core::members::{parse_birth_date, show_birth_date, stored_buyer_id};
use earlybird_core::runtime::time::{from_store, to_calendar, to_store};
use earlybird_engine::Timestamp;
use earlybird_persistence::{ContactRow, MEMBERS_MAX, MemberFilter, MemberRow};
use earlybird_proto::v1;
use earlybird_text::names::{Matching, comparison_key, is_invisible};
use futures::stream::BoxStream;
use jiff::civil::Date;
use tonic::{Status, Streaming};

use super::contact_fields::set_fields;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::stream_end::StreamEnd;
use crate::api::wire::page::Listing;
use crate::api::wire::time::wire_time;
use crate::api::wire::validate;

const MEMBERS: Listing = Listing { name: "members", size_default: 50, size_max: 1_000 };
/// Most invalid members that are listed in the reply to one message.
const FAULTS_TOLD_MAX: usize = 100;

struct Import {
    api: Arc<Api>,
    caller: Caller,
    messages: Streaming<v1::ImportMembersRequest>,
    /// The totals so far.
    progress: v1::ImportMembersResponse,
    /// What ends the import before its client does.
    end: StreamEnd,
}

/// The valid parts of one message, and the faults of the rest.
#[derive(Default)]
struct CheckedMembers {
    rows: Vec<MemberRow>,
    contacts: Vec<ContactRow>,
    faults: Vec<v1::MemberFault>,
    contact_faults: Vec<v1::MemberFault>,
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
        let CheckedMembers { rows, contacts, faults, contact_faults } = self.check_members(message.members);
        if !contacts.is_empty() {
            let node = &self.api.node;
            let imported = node.contacts.import(contacts, to_store(node.clock.now())).await;
            let (written, former) = imported.map_err(Problem::from)?;
            self.progress.contacts_written += written;
            node.mail.tell_former_addresses(former).await.map_err(Problem::from)?;
        }
        let written = self.api.node.members.put_members(&rows, self.caller.name_as_cause(None)).await;
        self.progress.written += written.map_err(Problem::from)?;
        metrics::counter!("earlybird_members_imported_total").increment(rows.len() as u64);
        Ok(Some(v1::ImportMembersResponse { faults, contact_faults, ..self.progress.clone() }))
    }

    fn check_members(&mut self, members: Vec<v1::Member>) -> CheckedMembers {
        let now = self.api.node.clock.now();
        let (today, mut checked) = (latest_date(now), CheckedMembers::default());
        for mut member in members {
            self.progress.received += 1;
            let number = self.progress.received;
            let add_fault = |faults: &mut Vec<_>, field: &str, description: &str| {
                if faults.len() < FAULTS_TOLD_MAX {
                    faults.push(v1::MemberFault {
                        row: number,
                        field: field.to_owned(),
                        description: description.to_owned(),
                    });
                }
            };
            let v1::MemberContact { name, email, phone, language } =
                member.contact.take().unwrap_or_default();
            match check_member(member, now, today) {
                Ok(row) => {
                    let mut contact =
                        ContactRow { updated_at: row.updated_at, ..ContactRow::blank(row.id.clone(), "") };
                    for (field, what) in
                        set_fields(&mut contact, [&name, &email, &phone, &language].map(Some))
                    {
                        add_fault(&mut checked.contact_faults, field, what);
                    }
                    checked.contacts.extend(Some(contact).filter(|contact| !contact.is_blank()));
                    checked.rows.push(row);
                }
                Err((field, description)) => {
                    self.progress.rejected += 1;
                    add_fault(&mut checked.faults, field, &description);
                }
            }
        }
        checked
    }
}

/// Checks one member. An error has the invalid field and its description.
fn check_member(
    member: v1::Member,
    now: Timestamp,
    today: Date,
) -> Result<MemberRow, (&'static str, String)> {
    check_member_id(&member.member_id).map_err(|what| ("member_id", what))?;
    validate::grade_form(&member.grade).map_err(|what| ("grade", what))?;
    let birth = match member.birth_date.as_str() {
        "" => None,
        text => Some(parse_birth_date(text, today).map_err(|what| ("birth_date", what))?),
    };
    let grade = normalise_grade(&member.grade);
    Ok(MemberRow {
        id: stored_buyer_id(member.member_id).into_owned().into(),
        grade: Some(grade).filter(|grade| !grade.is_empty()).map(Into::into),
        birth,
        updated_at: to_store(now),
    })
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
        contact: None,
    }
}

impl Api {
    pub(super) async fn import_members(
        self: &Arc<Self>,
        caller: &Caller,
        request: Streaming<v1::ImportMembersRequest>,
    ) -> Result<BoxStream<'static, Result<v1::ImportMembersResponse, Status>>, Problem> {
        let import = Import {
            end: self.end_of_stream(caller),
            api: Arc::clone(self),
            caller: caller.clone(),
            messages: request,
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
