//! Queued messages, previews, and the answer to a test.

use earlybird_proto::v1::{MailMessage, MailPreview};
use serde::Serialize;

use super::times::write_utc;
use crate::names::{in_words, short};
use crate::output::{Row, Shown};

#[derive(Serialize)]
pub(crate) struct MailRow {
    name: String,
    kind: &'static str,
    state: &'static str,
    buyer_id: String,
    order: String,
    tries: u32,
    answer: String,
    create_time: String,
    next_try_time: String,
}

impl From<MailMessage> for MailRow {
    fn from(message: MailMessage) -> Self {
        let (kind, state) = (message.kind().as_str_name(), message.state().as_str_name());
        let [create_time, next_try_time] = [message.create_time, message.next_try_time].map(write_utc);
        let MailMessage { name, buyer_id, order, tries, answer, .. } = message;
        Self { name, kind, state, buyer_id, order, tries, answer, create_time, next_try_time }
    }
}

impl Row for MailRow {
    const HEADER: &'static [&'static str] =
        &["message", "kind", "buyer", "state", " tries", "queued", "answer"];

    fn cells(&self) -> Vec<String> {
        let Self { name, kind, state, buyer_id, tries, answer, create_time, .. } = self;
        vec![
            short(name),
            in_words(kind),
            buyer_id.clone(),
            in_words(state),
            tries.to_string(),
            create_time.clone(),
            answer.clone(),
        ]
    }
}

#[derive(Serialize)]
pub(crate) struct ShownMail {
    email: String,
    subject: String,
    text: String,
    html: String,
    attachments: Vec<String>,
    #[serde(skip)]
    shows_html: bool,
}

impl ShownMail {
    pub(crate) fn new(
        MailPreview { email, subject, text, html, attachments }: MailPreview,
        shows_html: bool,
    ) -> Self {
        Self { email, subject, text, html, attachments, shows_html }
    }
}

impl Shown for ShownMail {
    fn text(&self) -> String {
        if self.shows_html {
            return self.html.clone();
        }
        let to = if self.email.is_empty() { "all ticket holders" } else { &self.email };
        let attached: String = self.attachments.iter().map(|name| format!("Attached: {name}\n")).collect();
        format!("To: {to}\nSubject: {}\n{attached}\n{}", self.subject, self.text)
    }
}

#[derive(Serialize)]
pub(crate) struct MailAnswer {
    pub(crate) accepted: bool,
    pub(crate) answer: String,
}

impl Shown for MailAnswer {
    fn text(&self) -> String {
        format!("{}: {}", if self.accepted { "accepted" } else { "not accepted" }, self.answer)
    }
}

#[derive(Serialize)]
pub(crate) struct ResentMail {
    pub(crate) messages: u64,
}

impl Shown for ResentMail {
    fn text(&self) -> String {
        format!("failed messages that wait again: {}", self.messages)
    }
}
