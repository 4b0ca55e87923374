//! Writes the subject and the two parts of a letter, and the texts of its tickets.
//!
//! The subject and the body are plain text. Only `layout.html` makes HTML, and it escapes every value.

use earlybird_core::config::MailSender;
use earlybird_core::mail::{Letter, LetterLine, LetterOrder, LetterPerformance, LetterSeat};
use earlybird_print::TicketPage;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_templates::{Language, fill_in};
use earlybird_text::banks::find_bank;
use earlybird_text::colours::{choose_text_colour, parse_colour};
use earlybird_text::phones::keep_digits;
use minijinja::value::Serde;
use minijinja::{Error, ErrorKind, Value, context};
use serde::Serialize;

use crate::formats::{write_money, write_time};

pub(crate) struct MailContent {
    pub(crate) subject: String,
    pub(crate) text: String,
    pub(crate) html: String,
}

#[derive(Default, Serialize)]
struct TableRow {
    /// The key of its label, such as `total`; `line` for a seat with its price.
    name: &'static str,
    label: String,
    value: String,
    /// The parts of a seat, each with its label.
    place: Vec<(String, String)>,
    /// The category and the ticket type of a line.
    ticket: String,
}

struct LetterWriter<'l> {
    language: &'l Language,
    letter: &'l Letter,
    performance: LetterPerformance,
    values: Value,
}

pub(crate) fn write_content(
    language: &Language,
    letter: &Letter,
    sender: &MailSender,
) -> Result<MailContent, Error> {
    let (writer, kind) = (LetterWriter::new(language, letter), letter.kind.as_str_name().to_lowercase());
    let subject = writer.text(&format!("{kind}.subject"))?.split_whitespace().collect::<Vec<_>>().join(" ");
    let body = writer.text(&format!("{kind}.body"))?;
    let lines: Vec<&str> = body.lines().map(str::trim_end).collect();
    let paragraphs: Vec<String> = lines
        .split(|line| line.is_empty())
        .filter(|lines| !lines.is_empty())
        .map(|lines| lines.join("\n"))
        .collect();
    let link = writer.write_link(sender)?;
    let tables: Vec<_> =
        [writer.list_payment()?, writer.list_booking()?, writer.list_receipt()?, writer.list_seller()?]
            .into_iter()
            .filter(|rows| !rows.is_empty())
            .collect();
    let [logo, poster] = list_pictures(letter).map(|(id, jpeg)| jpeg.map(|_| format!("cid:{id}")));
    let values = context! {
        logo,
        poster,
        text_colour => parse_colour(&letter.seller.colour).map(choose_text_colour),
        language => language.tag.as_str(),
        direction => language.direction(),
        subject => subject.as_str(),
        paragraphs => Serde(paragraphs),
        link => Serde(link),
        tables => Serde(tables),
        ..writer.values
    };
    let text = fill_in(&language.templates, "layout.txt", values.clone())?.trim_end().to_owned() + "\n";
    let html = fill_in(&language.templates, "layout.html", values)?;
    // A preview has stars in place of the digits, and passes.
    let has_code = |part: &str| keep_digits(part).contains(&keep_digits(&letter.sign_in_code));
    if letter.kind == Kind::SignIn && !has_code(&subject) && !(has_code(&text) && has_code(&html)) {
        let part = if has_code(&body) {
            if has_code(&text) { "layout.html" } else { "layout.txt" }
        } else {
            "sign_in.body"
        };
        return Err(Error::new(ErrorKind::InvalidOperation, format!("{part} leaves the sign-in code out")));
    }
    Ok(MailContent { subject, text, html })
}

/// The logo and the poster, each with its `Content-ID`.
pub(crate) fn list_pictures(letter: &Letter) -> [(&'static str, Option<&Vec<u8>>); 2] {
    [
        ("logo@earlybird", letter.seller.logo.as_deref()),
        (
            "poster@earlybird",
            letter.performance.as_ref().and_then(|performance| performance.poster.as_deref()),
        ),
    ]
}

/// The lines of a calendar entry.
pub(crate) fn summarize_booking(language: &Language, letter: &Letter) -> Result<String, Error> {
    let writer = LetterWriter::new(language, letter);
    let reference =
        letter.order.iter().map(|order| writer.row("booking_reference", order.booking_reference.clone()));
    let rows = reference
        .chain(letter.tickets.iter().map(|ticket| writer.describe_line(&ticket.line)))
        .collect::<Result<Vec<_>, _>>()?;
    Ok(Vec::from_iter(
        rows.iter().chain(&writer.list_seller()?).map(|row| format!("{}: {}", row.label, row.value)),
    )
    .join("\n"))
}

pub(crate) fn write_ticket_pages(language: &Language, letter: &Letter) -> Result<Vec<TicketPage>, Error> {
    let writer = LetterWriter::new(language, letter);
    let reference = letter.order.as_ref().map(|order| order.booking_reference.clone()).unwrap_or_default();
    let write_page = |line: &LetterLine, code: &str| {
        let TableRow { value: price, place, ticket, .. } = writer.describe_line(line)?;
        let facts = [
            writer.row("seat_note", line.seat.note.clone())?,
            writer.row("ticket", ticket)?,
            writer.row("price", if letter.hides_prices { String::new() } else { price })?,
            writer.row("booking_reference", reference.clone())?,
            writer.row("name", letter.name.clone())?,
        ];
        let seller = writer.list_seller()?.into_iter().map(|row| format!("{}: {}", row.label, row.value));
        let LetterPerformance { start, venue, address, .. } = &writer.performance;
        let subtitles = [writer.time(*start)?, venue.clone(), address.clone()];
        Ok(TicketPage {
            title: writer.performance.title.clone(),
            subtitles: subtitles.into_iter().filter(|text| !text.is_empty()).collect(),
            place,
            code: code.to_owned(),
            facts: facts
                .into_iter()
                .filter(|row| !row.value.is_empty())
                .map(|row| (row.label, row.value))
                .collect(),
            notes: [writer.seat(&line.seat)?, writer.text("labels.ticket_note")?]
                .into_iter()
                .chain(seller)
                .collect(),
        })
    };
    letter.tickets.iter().map(|ticket| write_page(&ticket.line, &ticket.code)).collect()
}

/// The distinct errors of writing a sample of each kind.
pub(crate) fn find_faults(language: &Language) -> std::collections::BTreeSet<String> {
    let url = "https://example.com".to_owned();
    let sender = MailSender {
        performance_url: url.clone(),
        order_url: url.clone(),
        ballot_url: url.clone(),
        transfer_url: url,
        ..MailSender::default()
    };
    let try_kind = |kind| {
        let letter = Letter::sample(kind, 0);
        write_content(language, &letter, &sender)
            .err()
            .or_else(|| write_ticket_pages(language, &letter).err())
    };
    let mut faults = std::collections::BTreeSet::new();
    for error in (1..).map_while(|number| Kind::try_from(number).ok()).filter_map(try_kind) {
        faults.insert(format!("{}: {error}", language.tag));
        // An endless loop in the layout would use up the fuel again for each kind.
        if error.kind() == ErrorKind::OutOfFuel {
            break;
        }
    }
    faults
}

impl<'l> LetterWriter<'l> {
    fn new(language: &'l Language, letter: &'l Letter) -> Self {
        let kind = letter.kind.as_str_name().to_lowercase();
        let values = context! { kind, name => isolate_direction(&letter.name), ..Serde(letter) };
        Self { language, letter, performance: letter.performance.clone().unwrap_or_default(), values }
    }

    fn write_link(
        &self,
        MailSender { performance_url, order_url, transfer_url, ballot_url, .. }: &MailSender,
    ) -> Result<Option<TableRow>, Error> {
        let of_performance = || performance_url.replace("{performance}", &self.performance.id);
        let (label, url) = match (self.letter.kind, &self.letter.link) {
            (Kind::Offer, Some(link)) => (
                "open_offer",
                add_query(&of_performance(), &format!("offer={}&secret={}", link.target, link.secret)),
            ),
            (Kind::TransferOffered, _) => (
                "open_transfer",
                transfer_url
                    .replace("{performance}", &self.performance.id)
                    .replace("{token}", &self.letter.transfer_token),
            ),
            (Kind::BallotWon | Kind::BallotReminder, _) => {
                ("open_offer", ballot_url.replace("{ballot}", &self.letter.ballot.id))
            }
            (Kind::BallotLost | Kind::BallotVoid, _) => {
                ("open_ballot", ballot_url.replace("{ballot}", &self.letter.ballot.id))
            }
            (Kind::Invitation, _) => ("open_console", self.letter.console_url.clone()),
            (Kind::Postponed | Kind::DepositExpired, link)
                if link.is_none() || order_url.is_empty() || self.letter.kind != Kind::Postponed =>
            {
                ("open_event", of_performance())
            }
            (
                Kind::Confirmation
                | Kind::Deposit
                | Kind::Tickets
                | Kind::Exchange
                | Kind::Listed
                | Kind::RefundOwed
                | Kind::TransferReceived
                | Kind::Postponed
                | Kind::OrderLink,
                Some(link),
            ) => {
                let url = order_url.replace("{order}", &link.target).replace("{key}", &link.key);
                ("open_order", add_query(&url, &format!("secret={}", link.secret)))
            }
            _ => return Ok(None),
        };
        (!url.is_empty()).then(|| self.row(label, url)).transpose()
    }

    fn list_payment(&self) -> Result<Vec<TableRow>, Error> {
        let (Some(account), Some(order), Kind::Deposit) =
            (&self.letter.account, &self.letter.order, self.letter.kind)
        else {
            return Ok(Vec::new());
        };
        let bank = fill_in(
            &self.language.templates,
            "formats.bank",
            context! { code => account.bank_code.as_str(), bank => Serde(find_bank(&account.bank_code)) },
        )?;
        Ok(vec![
            self.row("bank", bank)?,
            self.row("account", account.number.clone())?,
            self.row("amount", self.money(order.total_minor)?)?,
            self.row("deadline", self.time(self.letter.deadline)?)?,
        ])
    }

    fn list_booking(&self) -> Result<Vec<TableRow>, Error> {
        let Letter { kind, performance: Some(performance), order, seats, tickets, .. } = self.letter else {
            return Ok(Vec::new());
        };
        let mut rows = vec![
            self.row("event", performance.title.clone())?,
            self.row("date", self.time(performance.start)?)?,
            self.row("venue", performance.venue.clone())?,
        ];
        rows.extend(self.row_if_any("address", &performance.address)?);
        if let Some(order) = order {
            rows.push(self.row("booking_reference", order.booking_reference.clone())?);
        }
        let has_tickets = matches!(
            kind,
            Kind::Tickets
                | Kind::Exchange
                | Kind::Reissue
                | Kind::TransferReceived
                | Kind::TransferReturned
                | Kind::ListingEnded
                | Kind::RefundFailed
                | Kind::Postponed
        );
        // The message with a gift does not name its price.
        let is_gift =
            *kind == Kind::TransferReceived || order.as_ref().is_some_and(|order| order.name.is_empty());
        let gifts = tickets.iter().filter(|_| has_tickets && is_gift).map(|ticket| &ticket.line.seat);
        for seat in seats.iter().chain(gifts) {
            rows.push(TableRow { place: self.split_seat(seat)?, ..self.row("seat", self.seat(seat)?)? });
            rows.extend(self.row_if_any("seat_note", &seat.note)?);
        }
        for ticket in tickets.iter().filter(|_| has_tickets && !is_gift) {
            rows.push(self.describe_line(&ticket.line)?);
            rows.extend(self.row_if_any("seat_note", &ticket.line.seat.note)?);
        }
        if self.letter.reserved_until.is_some() {
            rows.push(self.row("deadline", self.time(self.letter.reserved_until)?)?);
        }
        if matches!(kind, Kind::Offer | Kind::BallotWon | Kind::BallotReminder | Kind::Reservation) {
            rows.extend([
                self.row("price", self.money(self.letter.amount_minor)?)?,
                self.row("deadline", self.time(self.letter.deadline)?)?,
            ]);
        }
        Ok(rows)
    }

    fn list_receipt(&self) -> Result<Vec<TableRow>, Error> {
        let (Some(order), Kind::Confirmation | Kind::Deposit) = (&self.letter.order, self.letter.kind) else {
            return Ok(Vec::new());
        };
        let LetterOrder { lines, booking_fees_minor, discount_minor, total_minor, refunded_minor, .. } =
            order;
        let mut rows = Vec::new();
        for line in lines {
            rows.push(self.describe_line(line)?);
            rows.extend(self.row_if_any("seat_note", &line.seat.note)?);
        }
        if self.letter.hides_prices {
            return Ok(rows);
        }
        rows.push(self.row("total", self.money(*total_minor)?)?);
        for (label, minor) in [("booking_fees", *booking_fees_minor), ("discount", *discount_minor)] {
            if minor != 0 {
                rows.push(self.row(label, self.money(minor)?)?);
            }
        }
        for ((percent, tax_minor), rate) in order.taxes.iter().cloned().zip(&order.tax_names) {
            let label = fill_in(
                &self.language.templates,
                "formats.tax",
                context! { percent, rate => rate.as_str() },
            )?;
            rows.push(TableRow { name: "tax", label, value: self.money(tax_minor)?, ..TableRow::default() });
        }
        if order.paid_at.is_some() {
            rows.push(self.row("paid_on", self.time(order.paid_at)?)?);
        }
        if *refunded_minor != 0 {
            rows.push(self.row("refunded", self.money(*refunded_minor)?)?);
        }
        Ok(rows)
    }

    fn list_seller(&self) -> Result<Vec<TableRow>, Error> {
        let seller = &self.letter.seller;
        let name_and_address = format!("{}\n{}", seller.name, seller.address);
        let facts = [
            ("seller", name_and_address.trim()),
            ("contact", &seller.contact),
            ("tax_number", &seller.tax_number),
        ];
        facts
            .into_iter()
            .filter(|(_, text)| !text.is_empty())
            .map(|(label, text)| self.row(label, text.replace('\n', ", ")))
            .collect()
    }

    /// The one description of a ticket, for the message, the PDF file and the calendar entry.
    fn describe_line(&self, line: &LetterLine) -> Result<TableRow, Error> {
        let refunded = if line.is_refunded { self.text("labels.refunded")? } else { String::new() };
        let join =
            |texts: &[&str]| Vec::from_iter(texts.iter().copied().filter(|text| !text.is_empty())).join(", ");
        let (seat, remarks) = (self.seat(&line.seat)?, join(&[&line.ticket_type, &refunded]));
        Ok(TableRow {
            name: "line",
            ticket: join(&[&line.category, &remarks]),
            label: if remarks.is_empty() { seat } else { format!("{seat} ({remarks})") },
            value: if self.letter.hides_prices {
                line.category.clone()
            } else {
                self.money(line.paid_minor)?
            },
            place: self.split_seat(&line.seat)?,
        })
    }

    fn split_seat(&self, seat: &LetterSeat) -> Result<Vec<(String, String)>, Error> {
        let labels =
            if seat.is_standing { ["area", "row", "entry_number"] } else { ["block", "row", "seat"] };
        let parts = labels
            .into_iter()
            .zip([&seat.zone, &seat.row, &seat.number])
            .filter(|(_, part)| !part.is_empty());
        parts.map(|(label, part)| Ok((self.text(&format!("labels.{label}"))?, part.clone()))).collect()
    }

    fn text(&self, name: &str) -> Result<String, Error> {
        fill_in(&self.language.templates, name, self.values.clone())
    }

    fn row(&self, label: &'static str, value: String) -> Result<TableRow, Error> {
        Ok(TableRow {
            name: label,
            label: self.text(&format!("labels.{label}"))?,
            value,
            ..TableRow::default()
        })
    }

    fn row_if_any(&self, label: &'static str, value: &str) -> Result<Option<TableRow>, Error> {
        (!value.is_empty()).then(|| self.row(label, value.to_owned())).transpose()
    }

    fn time(&self, at_ms: Option<u64>) -> Result<String, Error> {
        write_time(&self.language.templates, at_ms, &self.performance.time_zone)
    }

    fn money(&self, minor: i64) -> Result<String, Error> {
        write_money(&self.language.templates, minor, &self.performance.currency)
    }

    fn seat(&self, seat: &LetterSeat) -> Result<String, Error> {
        fill_in(&self.language.templates, "formats.seat", Serde(seat).into())
    }
}

/// An empty address stays empty. A query after `#` is that of a page's own router.
fn add_query(url: &str, fields: &str) -> String {
    let fragment = url.find('#').filter(|&start| !url[start..].contains('?'));
    let (page, fragment) = url.split_at(fragment.unwrap_or(url.len()));
    if url.is_empty() {
        String::new()
    } else {
        format!("{page}{}{fields}{fragment}", if page.contains('?') { '&' } else { '?' })
    }
}

/// Keeps a right-to-left name from reordering the words around it.
fn isolate_direction(name: &str) -> String {
    let is_rtl =
        |sign| matches!(sign, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}');
    if name.contains(is_rtl) { format!("\u{2068}{name}\u{2069}") } else { name.to_owned() }
}
