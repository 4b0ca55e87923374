//! `[mail]`: the SMTP server, the senders, and the files that mail and PDF tickets are made from.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use earlybird_proto::names::is_organiser;
use earlybird_text::contacts::{parse_email, parse_language, parse_name};
use percent_encoding::percent_decode_str;
use secrecy::SecretString;
use serde::{Deserialize, Serialize};
use url::Url;

use super::check::Checks;
use super::value::duration;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MailConfig {
    /// False turns mail off on purpose. A node that only lacks `smtp_url` keeps the messages for later.
    pub enabled: bool,
    pub smtp_url: String,
    pub password_file: Option<PathBuf>,
    pub ca_file: Option<PathBuf>,
    pub from: String,
    pub reply_to: String,
    pub performance_url: String,
    pub order_url: String,
    pub transfer_url: String,
    pub ballot_url: String,
    pub language: String,
    pub templates_dir: Option<PathBuf>,
    pub fonts_dir: Option<PathBuf>,
    pub connections: usize,
    pub messages_per_minute_max: usize,
    #[serde(with = "duration")]
    pub timeout: Duration,
    pub sign_ins_per_minute_max: usize,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub organisers: BTreeMap<String, MailSender>,
}

/// The settings that an organiser can have of its own.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MailSender {
    pub from: String,
    pub reply_to: String,
    pub performance_url: String,
    pub order_url: String,
    pub transfer_url: String,
    pub ballot_url: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SmtpSecurity {
    Plain,
    StartTls,
    ImplicitTls,
}

/// The parts of `smtp_url`.
#[derive(Debug)]
pub struct SmtpServer {
    pub host: String,
    pub port: u16,
    pub security: SmtpSecurity,
    /// Empty if the server needs no authentication.
    pub user: String,
    pub password: Option<SecretString>,
}

impl Default for MailConfig {
    fn default() -> Self {
        Self {
            enabled: true,
            smtp_url: String::new(),
            password_file: None,
            ca_file: None,
            from: String::new(),
            reply_to: String::new(),
            performance_url: String::new(),
            order_url: String::new(),
            transfer_url: String::new(),
            ballot_url: String::new(),
            language: "en".to_owned(),
            templates_dir: None,
            fonts_dir: None,
            connections: 4,
            messages_per_minute_max: 0,
            timeout: Duration::from_secs(30),
            sign_ins_per_minute_max: 6_000,
            organisers: BTreeMap::new(),
        }
    }
}

impl MailConfig {
    #[must_use]
    pub fn is_on(&self) -> bool {
        self.enabled && !self.smtp_url.is_empty()
    }

    /// An organiser's settings, with those of the house where it has none.
    #[must_use]
    pub fn sender_of(&self, organiser: &str) -> MailSender {
        let own = self.organisers.get(organiser).cloned().unwrap_or_default();
        let or_house = |own: String, house: &str| if own.is_empty() { house.to_owned() } else { own };
        MailSender {
            from: or_house(own.from, &self.from),
            reply_to: or_house(own.reply_to, &self.reply_to),
            performance_url: or_house(own.performance_url, &self.performance_url),
            order_url: or_house(own.order_url, &self.order_url),
            transfer_url: or_house(own.transfer_url, &self.transfer_url),
            ballot_url: or_house(own.ballot_url, &self.ballot_url),
        }
    }

    pub(super) fn check(&self, checks: &mut Checks) {
        checks.require_number("mail.connections", self.connections, 1, 64);
        if self.messages_per_minute_max != 0 {
            checks.require_number("mail.messages_per_minute_max", self.messages_per_minute_max, 6, 1_000_000);
        }
        checks.require_number("mail.sign_ins_per_minute_max", self.sign_ins_per_minute_max, 1, 1_000_000);
        checks.require_duration_s("mail.timeout", self.timeout, 1, 600);
        if let Err(what) = parse_language(&self.language) {
            checks.add_fault("mail.language", what);
        }
        self.sender_of("").check("mail", checks);
        for (organiser, sender) in &self.organisers {
            let section = format!("mail.organisers.{organiser}");
            if !is_organiser(organiser) {
                checks.add_fault(&section, "is not a valid organiser name");
            }
            sender.check(&section, checks);
        }
        if !self.is_on() {
            return;
        }
        if self.from.is_empty() {
            checks.add_fault("mail.from", "is needed when mail.smtp_url is set");
        }
        match SmtpServer::parse(&self.smtp_url) {
            Err(what) => checks.add_fault("mail.smtp_url", what),
            Ok(server) => {
                let passwords =
                    usize::from(server.password.is_some()) + usize::from(self.password_file.is_some());
                if passwords != usize::from(!server.user.is_empty()) {
                    checks.add_fault(
                        "mail.smtp_url",
                        "a user name and one password, here or in mail.password_file, belong together",
                    );
                }
            }
        }
    }
}

impl MailSender {
    fn check(&self, section: &str, checks: &mut Checks) {
        for (key, mailbox) in [("from", &self.from), ("reply_to", &self.reply_to)] {
            if !mailbox.is_empty() && parse_mailbox(mailbox).is_none() {
                checks.add_fault(
                    format!("{section}.{key}"),
                    "must be an address, such as \"Box office <tickets@example.com>\"",
                );
            }
        }
        for (key, link) in [
            ("performance_url", &self.performance_url),
            ("order_url", &self.order_url),
            ("transfer_url", &self.transfer_url),
            ("ballot_url", &self.ballot_url),
        ] {
            if !link.is_empty() && !Url::parse(link).is_ok_and(|url| matches!(url.scheme(), "http" | "https"))
            {
                checks.add_fault(format!("{section}.{key}"), "must begin with https:// or http://");
            }
        }
    }
}

impl SmtpServer {
    /// # Errors
    /// The end of a sentence that begins with the setting's name. It never quotes the URL, which may have a password.
    pub fn parse(text: &str) -> Result<Self, &'static str> {
        const FORM: &str = "must have the form smtp://user@host:587 or smtps://user@host:465, with special characters percent-encoded";
        let url = Url::parse(text)
            .ok()
            .filter(|url| matches!(url.path(), "" | "/") && url.fragment().is_none())
            .ok_or(FORM)?;
        let host =
            url.host_str().filter(|host| !host.is_empty()).ok_or(FORM)?.trim_matches(['[', ']']).to_owned();
        let is_loopback =
            host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        let (security, port) = match (url.scheme(), url.query()) {
            ("smtps", None) => (SmtpSecurity::ImplicitTls, 465),
            ("smtp", None) if is_loopback => (SmtpSecurity::Plain, 25),
            ("smtp", Some("tls=none")) => (SmtpSecurity::Plain, 25),
            ("smtp", None | Some("tls=required")) => (SmtpSecurity::StartTls, 587),
            ("smtp" | "smtps", Some(_)) => {
                return Err("may have only ?tls=required or ?tls=none, and only with smtp://");
            }
            _ => return Err(FORM),
        };
        let decode = |part: &str| percent_decode_str(part).decode_utf8().map(String::from).map_err(|_| FORM);
        let password = url.password().map(decode).transpose()?.map(Into::into);
        Ok(Self { host, port: url.port().unwrap_or(port), security, user: decode(url.username())?, password })
    }
}

/// The name, which may be empty, and the address of `Name <address>` or `address`.
#[must_use]
pub fn parse_mailbox(text: &str) -> Option<(String, String)> {
    let (name, address) =
        text.trim().strip_suffix('>').and_then(|rest| rest.rsplit_once('<')).unwrap_or(("", text));
    let address = parse_email(address).ok().filter(|address| !address.is_empty())?;
    Some((parse_name(name.trim().trim_matches('"')).ok()?, address))
}

#[cfg(test)]
mod tests {
    use secrecy::ExposeSecret as _;

    use super::*;

    #[test]
    fn mail_leaves_the_machine_encrypted_unless_the_url_says_otherwise() {
        for (url, security, port) in [
            ("smtp://mail.example", SmtpSecurity::StartTls, 587),
            ("smtp://mail.example?tls=none", SmtpSecurity::Plain, 25),
            ("smtps://mail.example/", SmtpSecurity::ImplicitTls, 465),
            ("smtp://[::1]:1025", SmtpSecurity::Plain, 1025),
            ("smtp://localhost:2587?tls=required", SmtpSecurity::StartTls, 2587),
        ] {
            let server = SmtpServer::parse(url).unwrap();
            assert_eq!((server.security, server.port), (security, port), "{url}");
        }
        for url in [
            "mail.example:587",
            "https://mail.example",
            "smtp://",
            "smtp://a:b/c@mail.example",
            "smtps://mail.example?tls=none",
        ] {
            assert!(SmtpServer::parse(url).is_err(), "{url}");
        }
        let server = SmtpServer::parse("smtp://box%40hall.example:p%2Fw@mail.example").unwrap();
        assert_eq!((&*server.user, server.password.unwrap().expose_secret()), ("box@hall.example", "p/w"));
    }

    #[test]
    fn sender_may_have_a_name() {
        assert_eq!(
            parse_mailbox("\"극장, 매표소\" <a@Example.com>"),
            Some(("극장, 매표소".into(), "a@example.com".into()))
        );
        assert_eq!(parse_mailbox("a@example.com"), Some((String::new(), "a@example.com".into())));
        assert_eq!(parse_mailbox("Box office <>"), None);
    }
}
