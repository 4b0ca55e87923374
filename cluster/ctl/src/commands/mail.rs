//! `mail`: lists, previews and resends messages, and sends announcements and tests.

use earlybird_proto::v1::mail_message::State;
use earlybird_proto::v1::{
    ListMailRequest, PreviewMailRequest, ResendFailedMailRequest, ResendMailRequest, SendAnnouncementRequest,
    SendTestMailRequest,
};
use uuid::Uuid;

use super::pages::read_first;
use super::retry::call_until_known;
use crate::cli::{MailCommand, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::Listing;
use crate::rows::{MailAnswer, MailRow, ResentMail, ShownMail};

pub(super) async fn mail(on: &Node, manner: Manner, command: MailCommand) -> Result<(), Failure> {
    let request_id = Uuid::new_v4().to_string();
    let messages = match command {
        MailCommand::List { performance, state, buyer, rows } => {
            let request = ListMailRequest {
                state: state
                    .and_then(|state| State::from_str_name(&state.to_uppercase()))
                    .unwrap_or_default()
                    .into(),
                buyer_id: buyer.unwrap_or_default(),
                performance: performance.unwrap_or_default(),
                ..Default::default()
            };
            let messages = read_first(rows, async |page_size, page_token| {
                let page = on
                    .mail()
                    .list_mail(on.quick(ListMailRequest { page_size, page_token, ..request.clone() }))
                    .await?
                    .into_inner();
                Ok((page.messages, page.next_page_token))
            });
            messages.await?
        }
        MailCommand::Preview { message, html } => {
            let preview = on.mail().preview_mail(on.quick(PreviewMailRequest { name: message })).await?;
            return manner.output.print(&ShownMail::new(preview.into_inner(), html));
        }
        MailCommand::Resend { message } => {
            let request = ResendMailRequest { name: message, request_id };
            vec![call_until_known(async || on.mail().resend_mail(on.quick(request.clone())).await).await?]
        }
        MailCommand::ResendFailed { performance } => {
            let request = ResendFailedMailRequest { performance: performance.unwrap_or_default() };
            let messages = on.mail().resend_failed_mail(on.patient(request)).await?.into_inner().messages;
            return manner.output.print(&ResentMail { messages });
        }
        MailCommand::Announce { performance, subject, text } => {
            confirm(
                manner,
                &format!(
                    "{subject}\n\n{text}\n\nSend this to all ticket holders of {}?",
                    short(&performance)
                ),
            )?;
            let request = SendAnnouncementRequest { performance, subject, text, request_id };
            vec![
                call_until_known(async || on.mail().send_announcement(on.quick(request.clone())).await)
                    .await?,
            ]
        }
        MailCommand::Test { email, language, organiser } => {
            let request = SendTestMailRequest {
                email,
                language: language.unwrap_or_default(),
                organiser: organiser.unwrap_or_default(),
            };
            let sent = on.mail().send_test_mail(on.patient(request)).await?.into_inner();
            manner.output.print(&MailAnswer { accepted: sent.accepted, answer: sent.answer })?;
            return if sent.accepted {
                Ok(())
            } else {
                Err(Failure::failed("the mail server has not accepted the message"))
            };
        }
    };
    manner.output.print(&Listing::new(messages.into_iter().map(MailRow::from).collect(), "no messages"))
}
