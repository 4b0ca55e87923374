//! Opens the mailer, if the program is built with one.

use std::sync::Arc;

use earlybird_core::config::MailConfig;
use earlybird_core::mail::Mailer;

/// The mailer, the faults of its templates, links and fonts, and warnings about them.
pub(crate) type OpenedMailer = (Option<Arc<dyn Mailer>>, Vec<String>, Vec<String>);

#[cfg(feature = "mail")]
pub(crate) fn open_mailer(config: &MailConfig) -> anyhow::Result<OpenedMailer> {
    let (mailer, faults) = earlybird_mail::SmtpMailer::open(config)?;
    let warnings = mailer.list_warnings();
    Ok((Some(Arc::new(mailer)), faults, warnings))
}

#[cfg(not(feature = "mail"))]
pub(crate) fn open_mailer(config: &MailConfig) -> anyhow::Result<OpenedMailer> {
    anyhow::ensure!(
        !config.is_on(),
        "mail.smtp_url: this program was built without mail; build it with its default features"
    );
    Ok((None, Vec::new(), Vec::new()))
}

/// Tries the SMTP server, and returns whether there is a font for tickets.
#[cfg(feature = "mail")]
pub(crate) async fn try_mailer(config: &MailConfig) -> anyhow::Result<bool> {
    let (mailer, _) = earlybird_mail::SmtpMailer::open(config)?;
    mailer.try_server().await?;
    Ok(mailer.has_fonts())
}

#[cfg(not(feature = "mail"))]
pub(crate) async fn try_mailer(config: &MailConfig) -> anyhow::Result<bool> {
    open_mailer(config).map(|_| false)
}
