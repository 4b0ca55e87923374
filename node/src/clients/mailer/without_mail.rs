//! The program without the feature `mail`, as `make demo` builds it.

use earlybird_core::config::MailConfig;
use earlybird_persistence::PictureRow;

use super::{OpenedMailer, PictureRefusal};

pub(crate) fn open_mailer(config: &MailConfig) -> anyhow::Result<OpenedMailer> {
    anyhow::ensure!(
        !config.is_on(),
        "mail.smtp_url: this program was built without mail; build it with its default features"
    );
    Ok((None, Vec::new(), Vec::new()))
}

pub(crate) async fn try_mailer(config: &MailConfig) -> anyhow::Result<bool> {
    open_mailer(config).map(|_| false)
}

pub(crate) fn convert_picture(_: String, _: &[u8]) -> Result<PictureRow, PictureRefusal> {
    Err(PictureRefusal::NotBuilt)
}

#[cfg(test)]
mod tests {
    use super::super as built;
    use super::*;

    #[tokio::test]
    async fn program_without_mail_refuses_a_mail_server() {
        assert!(!try_mailer(&MailConfig::default()).await.unwrap());
        let config = MailConfig { smtp_url: "smtp://127.0.0.1:1".into(), ..MailConfig::default() };
        assert!(try_mailer(&config).await.unwrap_err().to_string().contains("built without mail"));
    }

    /// An array takes only functions of one signature, so the callers compile with either variant.
    #[test]
    fn both_variants_start_without_a_mail_server_and_refuse_an_empty_picture() {
        for open in [open_mailer, built::open_mailer] {
            assert_eq!(open(&MailConfig::default()).unwrap().1, Vec::<String>::new());
        }
        let [without, with] =
            [convert_picture, built::convert_picture].map(|convert| convert("logo".into(), b""));
        assert_eq!(without.err(), Some(PictureRefusal::NotBuilt));
        assert!(with.is_err());
    }
}
