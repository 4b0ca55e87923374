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
            read_first(on, rows, request).await?
        }
        MailCommand::Preview { message, html } => {
            let preview = on.call(PreviewMailRequest { name: message }).await?;
            return manner.output.print(&ShownMail::new(preview, html));
        }
        MailCommand::Resend { message } => {
            let request = ResendMailRequest { name: message, request_id };
            vec![call_until_known(on, &request).await?]
        }
        MailCommand::ResendFailed { performance } => {
            let request = ResendFailedMailRequest { performance: performance.unwrap_or_default() };
            let messages = on.call_patiently(request).await?.messages;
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
            vec![call_until_known(on, &request).await?]
        }
        MailCommand::Test { email, language, organiser } => {
            let request = SendTestMailRequest {
                email,
                language: language.unwrap_or_default(),
                organiser: organiser.unwrap_or_default(),
            };
            let sent = on.call_patiently(request).await?;
            manner.output.print(&MailAnswer { accepted: sent.accepted, answer: sent.answer })?;
            return if sent.accepted {
                Ok(())
            } else {
                Err(Failure::failed("the mail server has not accepted the message"))
            };
        }
    };
    manner.output.print(&Listing::<MailRow>::of(messages, "no messages"))
}
