//! The program with the feature `mail`.

use std::sync::Arc;

use earlybird_core::config::MailConfig;
use earlybird_mail::SmtpMailer;
use earlybird_persistence::PictureRow;
use earlybird_print::{PreparedPicture, prepare_picture};

use super::{OpenedMailer, PictureRefusal};

pub(crate) fn open_mailer(config: &MailConfig) -> anyhow::Result<OpenedMailer> {
    let (mailer, faults) = SmtpMailer::open(config)?;
    let warnings = mailer.list_warnings();
    Ok((Some(Arc::new(mailer)), faults, warnings))
}

/// Tries the SMTP server, and returns whether there is a font for tickets.
pub(crate) async fn try_mailer(config: &MailConfig) -> anyhow::Result<bool> {
    let (mailer, _) = SmtpMailer::open(config)?;
    mailer.try_server().await?;
    Ok(mailer.has_fonts())
}

pub(crate) fn convert_picture(picture_id: String, file: &[u8]) -> Result<PictureRow, PictureRefusal> {
    let PreparedPicture { media_type, content, thumbnail } =
        prepare_picture(file).map_err(|error| PictureRefusal::Invalid(error.to_string()))?;
    Ok(PictureRow { picture_id, media_type: media_type.to_owned(), content, thumbnail })
}
