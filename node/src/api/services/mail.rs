//! The `Mail` service.

use earlybird_core::mail::{MailError, SmtpOutcome};
use earlybird_core::runtime::time::{from_store, to_store};
use earlybird_core::sale::directory::ActivateError;
use earlybird_persistence::{MailFilter, MailRow, MailState, OrderId, PerformanceId, UnixMillis};
use earlybird_proto::v1;
use earlybird_proto::v1::mail_message::{Kind, State};

use super::contact_fields::{check_buyer, check_language, require_email};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::page::Listing;
use crate::api::wire::time::wire_time;
use crate::api::wire::{names, validate};

const MAIL: Listing = Listing { name: "mail", size_default: 50, size_max: 1_000 };
const TEXT_CHARS_MAX: usize = 2_000;
/// The place before the newest message.
pub(super) const END_OF_TIME: UnixMillis = UnixMillis(u64::MAX);

impl Api {
    async fn keep_counter_mail(&self, rows: Vec<MailRow>) -> Result<Vec<MailRow>, Problem> {
        let mut kept = Vec::new();
        for row in rows {
            let order = match row.order {
                0 => None,
                number => self.node.store.order(&row.performance.as_str().into(), OrderId(number)).await?,
            };
            let is_of_counter = row.kind == v1::mail_message::Kind::Reservation.as_str_name()
                || order.is_some_and(|order| order.details.channel.is_some());
            kept.extend(is_of_counter.then_some(row));
        }
        Ok(kept)
    }

    pub(super) async fn list_mail(
        &self,
        caller: &Caller,
        request: v1::ListMailRequest,
    ) -> Result<v1::ListMailResponse, Problem> {
        let state = State::try_from(request.state)
            .map_err(|_| Problem::invalid_field("state", "must be a state of a message, such as FAILED"))?;
        let is_for_counter = state == State::Failed && caller.require_admin().is_err();
        if !is_for_counter {
            caller.require_admin()?;
        }
        let mut filter = MailFilter {
            state: state.as_str_name().parse::<MailState>().ok(),
            organiser: caller.organiser().unwrap_or_default().to_owned(),
            ..MailFilter::default()
        };
        if !request.performance.is_empty() {
            filter.performance = names::performance("performance", &request.performance)?.to_owned();
            caller.may_see(&filter.performance)?;
        }
        if !request.buyer_id.is_empty() {
            filter.buyer = check_buyer(request.buyer_id)?.to_string();
        }
        let list = format!("{filter:?}");
        let (size, last) = MAIL.check_page(&list, request.page_size, &request.page_token)?;
        let before = last
            .as_deref()
            .and_then(|last| last.split_once(' '))
            .and_then(|(at, id)| Some((UnixMillis(at.parse().ok()?), id)));
        let mut rows =
            self.node.store.list_mail(&filter, before.unwrap_or((END_OF_TIME, "")), size + 1).await?;
        let next_page_token =
            MAIL.cut_page(&list, &mut rows, size, |row| format!("{} {}", row.created_at, row.id));
        if is_for_counter {
            rows = self.keep_counter_mail(rows).await?;
        }
        Ok(v1::ListMailResponse {
            messages: rows.into_iter().map(wire_mail).collect(),
            next_page_token,
            mail_off: self.node.mail.require_on().is_err(),
        })
    }

    pub(super) async fn preview_mail(
        &self,
        caller: &Caller,
        request: v1::PreviewMailRequest,
    ) -> Result<v1::MailPreview, Problem> {
        let row = self.find_mail(caller, &request.name).await?;
        Ok(self.node.mail.preview(&row, caller.as_reader()).await?)
    }

    pub(super) async fn resend_mail(
        &self,
        caller: &Caller,
        request: v1::ResendMailRequest,
    ) -> Result<v1::MailMessage, Problem> {
        let row = self.find_mail(caller, &request.name).await?;
        let request_id = validate::stored_request_id(&request.request_id)?;
        Ok(wire_mail(self.node.mail.resend(row, request_id).await?))
    }

    pub(super) async fn resend_failed_mail(
        &self,
        caller: &Caller,
        request: v1::ResendFailedMailRequest,
    ) -> Result<v1::ResendFailedMailResponse, Problem> {
        let mut performance: &str = &request.performance;
        if !performance.is_empty() {
            performance = names::performance("performance", performance)?;
            caller.may_see(performance)?;
            self.find_shard(performance).await?;
        }
        self.node.mail.require_on()?;
        let (organiser, now) = (caller.organiser().unwrap_or_default(), to_store(self.node.clock.now()));
        Ok(v1::ResendFailedMailResponse {
            messages: self.node.store.retry_failed_mail(performance, organiser, now).await?,
        })
    }

    pub(super) async fn send_announcement(
        &self,
        caller: &Caller,
        request: v1::SendAnnouncementRequest,
    ) -> Result<v1::MailMessage, Problem> {
        let id = PerformanceId::from(caller.see_performance("performance", &request.performance)?);
        validate::display_name("subject", &request.subject)?;
        let text = request.text.replace("\r\n", "\n").trim().to_owned();
        if !(1..=TEXT_CHARS_MAX).contains(&text.chars().count())
            || text.contains(|sign: char| sign.is_control() && !matches!(sign, '\n' | '\t'))
        {
            let what = format!(
                "must have 1 to {TEXT_CHARS_MAX} characters, and no control characters but line breaks and tabs"
            );
            return Err(Problem::invalid_field("text", what));
        }
        let request_id = validate::stored_request_id(&request.request_id)?;
        self.node
            .catalog
            .performance(&id)
            .await?
            .ok_or_else(|| Problem::from_activation(ActivateError::NotFound))?;
        Ok(wire_mail(self.node.mail.announce(&id, request.subject, text, request_id).await?))
    }

    pub(super) async fn send_test_mail(
        &self,
        caller: &Caller,
        request: v1::SendTestMailRequest,
    ) -> Result<v1::SendTestMailResponse, Problem> {
        let v1::SendTestMailRequest { email, language, organiser } = request;
        let organiser = caller.choose_organiser("organiser", organiser)?;
        let answer =
            self.node.mail.send_test(require_email(&email)?, check_language(&language)?, organiser).await?;
        Ok(v1::SendTestMailResponse {
            accepted: answer.outcome == SmtpOutcome::Accepted,
            answer: answer.text,
        })
    }

    async fn find_mail(&self, caller: &Caller, name: &str) -> Result<MailRow, Problem> {
        let id = name
            .rsplit_once("mail/")
            .map(|(_, id)| id)
            .filter(|id| id.len() == 32 && id.bytes().all(|byte| byte.is_ascii_hexdigit()));
        let id = id.ok_or_else(|| {
            Problem::invalid_field("name", "must have the form performances/{performance}/mail/{message}")
        })?;
        if let Some(performance) = names::performance_in(name) {
            caller.may_see(performance)?;
        }
        let is_meant = |row: &MailRow| {
            name_mail(row) == name && caller.organiser().is_none_or(|own| own == row.organiser)
        };
        Ok(self.node.store.mail(id).await?.filter(is_meant).ok_or(MailError::NotFound)?)
    }
}

fn name_mail(row: &MailRow) -> String {
    match row.performance.as_str() {
        "" => format!("mail/{}", row.id),
        performance => format!("{}/mail/{}", names::of_performance(performance), row.id),
    }
}

pub(super) fn wire_mail(row: MailRow) -> v1::MailMessage {
    let progress = &row.progress;
    v1::MailMessage {
        name: name_mail(&row),
        kind: Kind::from_str_name(&row.kind).unwrap_or_default().into(),
        state: State::from_str_name(progress.state.into()).unwrap_or_default().into(),
        order: if row.order == 0 {
            String::new()
        } else {
            names::of_order(&names::of_performance(&row.performance), row.order)
        },
        tries: u32::try_from(progress.tries).unwrap_or(u32::MAX),
        create_time: Some(wire_time(from_store(row.created_at))),
        next_try_time: (progress.state == MailState::Waiting).then(|| wire_time(from_store(progress.due_at))),
        answer: row.progress.answer,
        buyer_id: row.buyer,
    }
}
