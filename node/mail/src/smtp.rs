//! Sends a message over a connection that is kept for the next.

use std::time::Duration;

use anyhow::{Context as _, anyhow};
use earlybird_core::config::{
    MailConfig, SmtpSecurity, SmtpServer, parse_mailbox, read_secret, read_text_file,
};
use earlybird_core::mail::{RenderedMail, SmtpAnswer, SmtpOutcome};
use earlybird_text::contacts::email_for_smtp;
use lettre::Address;
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt, Rset};
use lettre::transport::smtp::extension::{ClientId, Extension, MailParameter};
use lettre::transport::smtp::response::Response;
use parking_lot::Mutex;
use secrecy::ExposeSecret as _;
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};

use crate::refusal::{SmtpStep, classify_refusal};

/// Only a recipient in another domain shows whether the server relays.
const OUTSIDE_RECIPIENT: &str = "postmaster@example.org";
/// An older connection is not used again, since a firewall may have dropped it silently.
const IDLE_MAX: Duration = Duration::from_secs(10);
const ANSWER_CHARS_MAX: usize = 300;
const CERTIFICATES_BYTES_MAX: u64 = 4 * 1024 * 1024;

pub(crate) struct SmtpClient {
    server: SmtpServer,
    tls: Option<TlsParameters>,
    credentials: Option<Credentials>,
    hello: ClientId,
    timeout: Duration,
    /// The node limits the messages under way, and with them the connections.
    idle: Mutex<Vec<(AsyncSmtpConnection, Instant)>>,
}

impl SmtpClient {
    pub(crate) fn new(config: &MailConfig) -> anyhow::Result<Self> {
        let mut server =
            SmtpServer::parse(&config.smtp_url).map_err(anyhow::Error::msg).context("mail.smtp_url")?;
        if let Some(file) = &config.password_file {
            server.password =
                Some(read_secret(file).with_context(|| format!("mail.password_file {}", file.display()))?);
        }
        let mut tls = TlsParameters::builder(server.host.clone());
        if let Some(file) = &config.ca_file {
            let read = || {
                anyhow::Ok(Certificate::from_pem(read_text_file(file, CERTIFICATES_BYTES_MAX)?.as_bytes())?)
            };
            tls =
                tls.add_root_certificate(read().with_context(|| format!("mail.ca_file {}", file.display()))?);
        }
        let sender = email_for_smtp(&parse_mailbox(&config.from).context("mail.from is not an address")?.1);
        Ok(Self {
            tls: (server.security != SmtpSecurity::Plain)
                .then(|| tls.build_rustls())
                .transpose()
                .context("mail.smtp_url")?,
            credentials: server
                .password
                .as_ref()
                .map(|password| Credentials::new(server.user.clone(), password.expose_secret().to_owned())),
            hello: ClientId::Domain(sender.rsplit('@').next().unwrap_or_default().to_owned()),
            timeout: config.timeout,
            idle: Mutex::default(),
            server,
        })
    }

    pub(crate) async fn send(&self, mail: &RenderedMail) -> SmtpAnswer {
        let (outcome, text) = match timeout(self.timeout, self.deliver(mail)).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(error)) => (
                SmtpOutcome::Unreachable,
                format!("cannot use {}:{}: {error}", self.server.host, self.server.port),
            ),
            Err(_) => (SmtpOutcome::Unreachable, format!("no answer within {:?}", self.timeout)),
        };
        SmtpAnswer { outcome, text: remove_addresses(&text) }
    }

    /// Signs in and names the sender and a recipient, but sends no message.
    pub(crate) async fn try_sender(&self, from: &str) -> anyhow::Result<()> {
        let server = format!("{}:{}", self.server.host, self.server.port);
        let mut connection = self.connect().await.map_err(|error| anyhow!("cannot use {server}: {error}"))?;
        let sender = email_for_smtp(&parse_mailbox(from).context("mail.from is not an address")?.1);
        let parameters = if sender.is_ascii() { Vec::new() } else { vec![MailParameter::SmtpUtfEight] };
        let answer = name_parties(
            &mut connection,
            Mail::new(Some(sender.parse()?), parameters),
            OUTSIDE_RECIPIENT.parse()?,
        )
        .await;
        connection.abort().await;
        match answer {
            Err((step, error))
                if matches!(read_outcome(step, &error), SmtpOutcome::Deferred | SmtpOutcome::Unreachable) =>
            {
                Err(anyhow!("{server} refuses the sender: {}", describe_refusal(&error)))
            }
            _ => Ok(()),
        }
    }

    async fn deliver(&self, mail: &RenderedMail) -> anyhow::Result<(SmtpOutcome, String)> {
        let (from, to): (Address, Address) = (mail.from.parse()?, mail.to.parse()?);
        let is_ascii = mail.from.is_ascii() && mail.to.is_ascii() && mail.bytes.is_ascii();
        loop {
            let idle = self.take_idle();
            let was_idle = idle.is_some();
            let mut connection = match idle {
                Some(connection) => connection,
                None => self.connect().await?,
            };
            if !is_ascii && !connection.server_info().supports_feature(Extension::SmtpUtfEight) {
                self.idle.lock().push((connection, Instant::now()));
                return Ok((
                    SmtpOutcome::Refused,
                    "the address is internationalised, and the mail server lacks SMTPUTF8".to_owned(),
                ));
            }
            let parameters = if is_ascii { Vec::new() } else { vec![MailParameter::SmtpUtfEight] };
            match transfer(
                &mut connection,
                Mail::new(Some(from.clone()), parameters),
                to.clone(),
                &mail.bytes,
            )
            .await
            {
                Ok(response) => {
                    self.idle.lock().push((connection, Instant::now()));
                    return Ok((
                        SmtpOutcome::Accepted,
                        format!("{} {}", response.code(), response.first_line().unwrap_or_default()),
                    ));
                }
                Err((step, error)) => {
                    let outcome = read_outcome(step, &error);
                    // The server has closed the connection, or limits the messages of one.
                    if was_idle && step == SmtpStep::Sender && outcome != SmtpOutcome::Throttled {
                        continue;
                    }
                    // Providers limit logins too.
                    if outcome != SmtpOutcome::Unreachable && connection.command(Rset).await.is_ok() {
                        self.idle.lock().push((connection, Instant::now()));
                    }
                    return Ok((outcome, describe_refusal(&error)));
                }
            }
        }
    }

    fn take_idle(&self) -> Option<AsyncSmtpConnection> {
        let mut idle = self.idle.lock();
        idle.retain(|(_, since)| since.elapsed() < IDLE_MAX);
        idle.pop().map(|(connection, _)| connection)
    }

    async fn connect(&self) -> anyhow::Result<AsyncSmtpConnection> {
        let address = (self.server.host.as_str(), self.server.port);
        let mut connection = if self.server.security == SmtpSecurity::ImplicitTls {
            AsyncSmtpConnection::connect_tokio1(address, None, &self.hello, self.tls.clone(), None).await?
        } else {
            let stream = TcpStream::connect(address).await?;
            // The end of a message is a write of its own, which would wait for a delayed acknowledgement.
            stream.set_nodelay(true)?;
            let mut connection =
                AsyncSmtpConnection::connect_with_transport(Box::new(stream), &self.hello).await?;
            if let Some(tls) = &self.tls {
                connection.starttls(tls.clone(), &self.hello).await?;
            }
            connection
        };
        if let Some(credentials) = &self.credentials {
            connection.auth(DEFAULT_MECHANISMS, credentials).await?;
        }
        Ok(connection)
    }
}

async fn name_parties(
    connection: &mut AsyncSmtpConnection,
    from: Mail,
    to: Address,
) -> Result<Response, (SmtpStep, Error)> {
    connection.command(from).await.map_err(|error| (SmtpStep::Sender, error))?;
    connection.command(Rcpt::new(to, Vec::new())).await.map_err(|error| (SmtpStep::Recipient, error))
}

async fn transfer(
    connection: &mut AsyncSmtpConnection,
    from: Mail,
    to: Address,
    bytes: &[u8],
) -> Result<Response, (SmtpStep, Error)> {
    name_parties(connection, from, to).await?;
    connection.command(Data).await.map_err(|error| (SmtpStep::Content, error))?;
    connection.message(bytes).await.map_err(|error| (SmtpStep::Content, error))
}

fn read_outcome(step: SmtpStep, error: &Error) -> SmtpOutcome {
    classify_refusal(step, error.status().map(u16::from), &remove_addresses(&describe_refusal(error)))
}

fn describe_refusal(error: &Error) -> String {
    match error.status().zip(std::error::Error::source(error)) {
        Some((code, words)) => format!("{code} {words}"),
        None => error.to_string(),
    }
}

/// The answer is stored and logged, where erasure would not find an address.
fn remove_addresses(answer: &str) -> String {
    let words =
        answer.split(|sign: char| sign.is_whitespace() || sign.is_control()).filter(|word| !word.is_empty());
    let words: Vec<&str> = words.map(|word| if word.contains('@') { "(address)" } else { word }).collect();
    words.join(" ").chars().take(ANSWER_CHARS_MAX).collect()
}
