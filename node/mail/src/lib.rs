//! The [`Mailer`] of a real node: it writes a letter in the buyer's language, attaches tickets, and sends it by SMTP.

mod calendar;
mod content;
mod formats;
mod mime;
mod refusal;
mod setting_check;
mod smtp;

use std::sync::OnceLock;

use anyhow::Context as _;
use async_trait::async_trait;
use earlybird_core::config::MailConfig;
use earlybird_core::mail::{Letter, Mailer, RenderedMail, SmtpAnswer, SmtpOutcome};
use earlybird_print::{Fonts, TicketBrand};
use earlybird_proto::v1::{MailPreview, TicketsPdf};
use earlybird_templates::{BuiltInTexts, Language, Texts};
use earlybird_text::colours::parse_colour;

use calendar::CalendarFile;
use content::{MailContent, write_content, write_ticket_pages};
use smtp::SmtpClient;

const BUILT_IN: BuiltInTexts = BuiltInTexts {
    languages: &[("en", include_str!("../texts/en.toml")), ("ko", include_str!("../texts/ko.toml"))],
    layouts: &[
        ("layout.txt", include_str!("../texts/layout.txt")),
        ("layout.html", include_str!("../texts/layout.html")),
    ],
    prepare: formats::add_filters,
};

pub struct SmtpMailer {
    config: MailConfig,
    built_in: Texts,
    /// With the files of `mail.templates_dir`.
    custom: Option<Texts>,
    /// Found at the first ticket, so that a node without mail reads no font.
    fonts: OnceLock<Fonts>,
    client: Option<SmtpClient>,
}

impl SmtpMailer {
    /// Also returns the faults of templates, links and fonts. They stop no sale and no mail: the built-in texts replace a broken template.
    ///
    /// # Errors
    /// The password or the certificates cannot be read.
    pub fn open(config: &MailConfig) -> anyhow::Result<(Self, Vec<String>)> {
        let client = config.is_on().then(|| SmtpClient::new(config)).transpose()?;
        let (mut faults, fonts) = (Vec::new(), OnceLock::new());
        let custom =
            config.templates_dir.as_deref().map(|folder| Texts::read(&BUILT_IN, folder, &mut faults));
        if let Some(custom) = &custom {
            faults.extend(custom.languages().flat_map(|language| content::find_faults(&language)));
        }
        faults.iter_mut().for_each(|fault| fault.insert_str(0, "mail.templates_dir: "));
        faults.extend(setting_check::find_link_faults(config));
        if let Some(folder) = &config.fonts_dir
            && fonts.get_or_init(|| Fonts::find(Some(folder))).is_empty()
        {
            faults.push(format!("mail.fonts_dir: {} has no TrueType or OpenType font", folder.display()));
        }
        Ok((
            Self { config: config.clone(), built_in: Texts::built_in(&BUILT_IN), custom, fonts, client },
            faults,
        ))
    }

    /// Checks that the server accepts the password and each sender. No message is sent.
    ///
    /// # Errors
    /// The server's refusal, or why it cannot be reached.
    pub async fn try_server(&self) -> anyhow::Result<()> {
        let client = self.client.as_ref().context("mail.smtp_url is not set")?;
        client.try_sender(&self.config.from).await?;
        for (name, sender) in self.config.organisers.iter().filter(|(_, sender)| !sender.from.is_empty()) {
            client.try_sender(&sender.from).await.with_context(|| format!("mail.organisers.{name}.from"))?;
        }
        Ok(())
    }

    /// Names the settings and files that have no effect, or not the intended one.
    #[must_use]
    pub fn list_warnings(&self) -> Vec<String> {
        setting_check::list_warnings(&self.config, self.custom.as_ref().unwrap_or(&self.built_in))
    }

    pub fn has_fonts(&self) -> bool {
        !self.fonts.get_or_init(|| Fonts::find(None)).is_empty()
    }

    fn write<T>(
        &self,
        letter: &Letter,
        work: impl Fn(&Language) -> Result<T, minijinja::Error>,
    ) -> anyhow::Result<T> {
        let wanted = [letter.language.as_str(), &self.config.language];
        match self.custom.as_ref().map(|texts| work(&texts.choose(&wanted))) {
            Some(Ok(written)) => return Ok(written),
            Some(Err(error)) => {
                warn(&format!("a template is broken, so the built-in texts are used: {error}"))
            }
            None => {}
        }
        Ok(work(&self.built_in.choose(&wanted))?)
    }

    fn write_content(&self, letter: &Letter) -> anyhow::Result<MailContent> {
        self.write(letter, |language| {
            write_content(language, letter, &self.config.sender_of(&letter.organiser))
        })
    }

    fn write_pdf(&self, letter: &Letter) -> anyhow::Result<TicketsPdf> {
        let pages = self.write(letter, |language| write_ticket_pages(language, letter))?;
        let (seller, poster) =
            (&letter.seller, letter.performance.as_ref().and_then(|performance| performance.poster.clone()));
        let brand = TicketBrand {
            seller: seller.name.clone(),
            colour: parse_colour(&seller.colour),
            logo: seller.logo.clone(),
            poster,
        };
        let file =
            earlybird_print::print_tickets(self.fonts.get_or_init(|| Fonts::find(None)), &brand, &pages)?;
        let missing_scripts: Vec<String> = file.missing_scripts.into_iter().map(String::from).collect();
        if !missing_scripts.is_empty() {
            warn(&format!("a ticket lacks characters: install a font for {}", missing_scripts.join(" and ")));
        }
        Ok(TicketsPdf {
            content: file.bytes,
            file_name: name_pdf(letter).context("the order has no tickets")?,
            missing_scripts,
        })
    }

    fn write_entry(&self, letter: &Letter) -> anyhow::Result<CalendarFile> {
        let booking = self.write(letter, |language| content::summarize_booking(language, letter))?;
        calendar::write_entry(letter, &self.config.sender_of(&letter.organiser), &booking)
            .context("the performance has no start")
    }

    fn write_calendar_files(&self, letter: &Letter) -> anyhow::Result<Vec<CalendarFile>> {
        let mut files = calendar::write_cancellations(letter, &self.config.sender_of(&letter.organiser));
        files.extend(calendar::is_published(letter).then(|| self.write_entry(letter)).transpose()?);
        Ok(files)
    }

    fn write_mail(&self, letter: &Letter) -> anyhow::Result<RenderedMail> {
        let tickets = name_pdf(letter).map(|_| self.write_pdf(letter)).transpose()?;
        mime::write_message(
            letter,
            &self.config.sender_of(&letter.organiser),
            self.write_content(letter)?,
            tickets,
            self.write_calendar_files(letter)?,
        )
    }
}

#[async_trait]
impl Mailer for SmtpMailer {
    fn print_tickets(&self, letter: &Letter) -> Result<TicketsPdf, String> {
        self.write_pdf(letter).map_err(|error| format!("{error:#}"))
    }

    fn preview(&self, letter: &Letter) -> Result<MailPreview, String> {
        let MailContent { subject, text, html } =
            self.write_content(letter).map_err(|error| format!("{error:#}"))?;
        let calendars = self.write_calendar_files(letter).map_err(|error| format!("{error:#}"))?;
        let attachments =
            name_pdf(letter).into_iter().chain(calendars.into_iter().map(|file| file.name)).collect();
        Ok(MailPreview { email: letter.email.clone(), subject, text, html, attachments })
    }

    fn write_calendar(&self, letter: &Letter) -> Result<String, String> {
        self.write_entry(letter).map(|file| file.content).map_err(|error| format!("{error:#}"))
    }

    fn render(&self, letter: &Letter) -> Result<RenderedMail, String> {
        self.write_mail(letter).map_err(|error| format!("{error:#}"))
    }

    async fn send(&self, mail: &RenderedMail) -> SmtpAnswer {
        match &self.client {
            Some(client) => client.send(mail).await,
            None => {
                SmtpAnswer { outcome: SmtpOutcome::Unreachable, text: "mail.smtp_url is not set".to_owned() }
            }
        }
    }
}

/// The name of the file with the letter's tickets, if it has any.
fn name_pdf(letter: &Letter) -> Option<String> {
    letter
        .order
        .as_ref()
        .filter(|_| !letter.tickets.is_empty())
        .map(|order| format!("tickets-{}.pdf", order.booking_reference))
}

/// Counts a fault, and logs it unless it repeats the one before. A sale would otherwise log it for each order.
fn warn(message: &str) {
    static LAST: parking_lot::Mutex<String> = parking_lot::Mutex::new(String::new());
    metrics::counter!("earlybird_mail_warnings_total").increment(1);
    if std::mem::replace(&mut *LAST.lock(), message.to_owned()) != message {
        tracing::warn!("{message}");
    }
}

#[cfg(test)]
mod tests;
