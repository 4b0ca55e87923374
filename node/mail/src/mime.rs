//! Puts the headers, the parts and the attachments of a message together.

use std::time::{Duration, UNIX_EPOCH};

use anyhow::Context as _;
use earlybird_core::config::{MailSender, parse_mailbox};
use earlybird_core::mail::{Letter, RenderedMail};
use earlybird_proto::v1::TicketsPdf;
use earlybird_text::contacts::email_for_smtp;
use lettre::Message;
use lettre::address::Envelope;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Mailbox, MultiPart, SinglePart};

use crate::calendar::CalendarFile;
use crate::content::{MailContent, list_pictures};

pub(crate) fn write_message(
    letter: &Letter,
    sender: &MailSender,
    content: MailContent,
    tickets: Option<TicketsPdf>,
    calendars: Vec<CalendarFile>,
) -> anyhow::Result<RenderedMail> {
    let read_setting = |text: &str| {
        parse_mailbox(text)
            .context("a sender is not an address")
            .and_then(|(name, email)| make_mailbox(&name, &email))
    };
    let (mut from, to) = (read_setting(&sender.from)?, make_mailbox(&letter.name, &letter.email)?);
    from.name = from
        .name
        .or_else(|| (!letter.seller.name.is_empty()).then(|| break_encoded_words(&letter.seller.name)));
    let (from_address, to_address) = (from.email.clone(), to.email.clone());
    let mut message = Message::builder()
        .envelope(Envelope::new(Some(from_address.clone()), vec![to_address.clone()])?)
        .from(from)
        .to(to)
        .subject(break_encoded_words(&content.subject))
        .date(UNIX_EPOCH + Duration::from_millis(letter.written_at))
        .message_id(Some(format!("<{}@{}>", letter.id, from_address.domain())))
        // Vacation responders do not answer such mail (RFC 3834).
        .raw_header(HeaderValue::new(
            HeaderName::new_from_ascii_str("Auto-Submitted"),
            "auto-generated".to_owned(),
        ));
    if !sender.reply_to.is_empty() {
        message = message.reply_to(read_setting(&sender.reply_to)?);
    }
    let mut files = Vec::new();
    if let Some(tickets) = tickets {
        files.push(
            Attachment::new(tickets.file_name).body(tickets.content, ContentType::parse("application/pdf")?),
        );
    }
    for CalendarFile { name, method, content } in calendars {
        let media_type = ContentType::parse(&format!("text/calendar; method={method}; charset=utf-8"))?;
        files.push(Attachment::new(name).body(content, media_type));
    }
    let mut pictures = Vec::new();
    for (id, jpeg) in
        list_pictures(letter).into_iter().filter(|(id, _)| content.html.contains(&format!("cid:{id}")))
    {
        let media_type = ContentType::parse("image/jpeg")?;
        pictures
            .extend(jpeg.map(|jpeg| Attachment::new_inline(id.to_owned()).body(jpeg.to_vec(), media_type)));
    }
    let mut body = if pictures.is_empty() {
        MultiPart::alternative_plain_html(content.text, content.html)
    } else {
        let html = MultiPart::related().singlepart(SinglePart::html(content.html));
        MultiPart::alternative()
            .singlepart(SinglePart::plain(content.text))
            .multipart(pictures.into_iter().fold(html, MultiPart::singlepart))
    };
    if !files.is_empty() {
        body = files.into_iter().fold(MultiPart::mixed().multipart(body), MultiPart::singlepart);
    }
    Ok(RenderedMail {
        from: from_address.to_string(),
        to: to_address.to_string(),
        bytes: message.multipart(body)?.formatted(),
    })
}

fn make_mailbox(name: &str, email: &str) -> anyhow::Result<Mailbox> {
    Ok(Mailbox::new((!name.is_empty()).then(|| break_encoded_words(name)), email_for_smtp(email).parse()?))
}

/// A mail program would decode `=?utf-8?q?…?=` in a user's text, which can then hide a line break.
fn break_encoded_words(text: &str) -> String {
    text.replace("=?", "= ?")
}
