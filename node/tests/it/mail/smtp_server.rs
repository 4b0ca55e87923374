//! Runs `smtp_server.py`, and keeps the messages that it receives.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;

use data_encoding::BASE64;
use parking_lot::Mutex;
use serde::Deserialize;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::net::TcpSocket;
use tokio::process::{Child, Command};
use tokio::time::timeout;

use crate::chaos::{eventually, skips_without};
use crate::ports::reserve_port;
use crate::support::PATIENCE;

const PYTHON: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../target/smtp/bin/python");

#[derive(Clone, Debug, Deserialize)]
pub(crate) struct ReceivedMail {
    pub(crate) recipients: Vec<String>,
    /// By their names in lower case.
    pub(crate) headers: BTreeMap<String, String>,
    pub(crate) text: String,
    pub(crate) html: String,
    pub(crate) files: BTreeMap<String, String>,
    /// The clock and the counts of the server at the arrival.
    pub(crate) at_s: f64,
    pub(crate) uploads: u32,
    pub(crate) connections: u32,
}

impl ReceivedMail {
    pub(crate) fn read_file(&self, extension: &str) -> Option<Vec<u8>> {
        let (_, content) = self.files.iter().find(|(name, _)| name.ends_with(extension))?;
        Some(BASE64.decode(content.as_bytes()).expect("Base64"))
    }

    #[track_caller]
    pub(crate) fn assert_says(&self, parts: &[&str]) {
        for part in parts {
            assert!(self.text.contains(part), "{part:?} is not in:\n{}", self.text);
        }
    }
}

pub(crate) struct Inbox {
    pub(crate) address: String,
    /// The messages that no test has taken, in the order of their arrival.
    pub(crate) unread: Arc<Mutex<Vec<ReceivedMail>>>,
    process: Option<Child>,
    _port: TcpSocket,
}

impl Inbox {
    /// A server that is still down. None if the test is left out.
    pub(crate) fn reserve() -> Option<Self> {
        let (port, address) = reserve_port();
        let inbox = Self { address, unread: Arc::default(), process: None, _port: port };
        (!skips_without("aiosmtpd", Path::new(PYTHON).exists())).then_some(inbox)
    }

    pub(crate) async fn start(&mut self, flags: &[&str]) {
        if let Some(mut earlier) = self.process.take() {
            earlier.kill().await.expect("it ends");
        }
        let mut command = Command::new(PYTHON);
        command.args([
            "-B",
            "-W",
            "ignore",
            concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/mail/smtp_server.py"),
        ]);
        command.args(self.address.rsplit(':').next()).args(flags);
        let mut process = command.stdout(Stdio::piped()).kill_on_drop(true).spawn().expect("it starts");
        let mut lines = BufReader::new(process.stdout.take().expect("a pipe")).lines();
        timeout(PATIENCE, lines.next_line()).await.expect("in time").expect("a pipe").expect("it listens");
        let unread = Arc::clone(&self.unread);
        tokio::spawn(async move {
            while let Ok(Some(line)) = lines.next_line().await {
                unread.lock().push(serde_json::from_str(&line).expect("JSON"));
            }
        });
        self.process = Some(process);
    }

    /// Waits for a message to this address with this text in its subject, for as long as other messages keep coming.
    pub(crate) async fn take(&self, recipient: &str, subject: &str) -> ReceivedMail {
        let is_wanted =
            |mail: &ReceivedMail| mail.recipients == [recipient] && mail.headers["subject"].contains(subject);
        loop {
            let count = {
                let mut unread = self.unread.lock();
                if let Some(index) = unread.iter().position(is_wanted) {
                    return unread.remove(index);
                }
                unread.len()
            };
            let awaited = format!("mail to {recipient} about {subject:?}");
            eventually(&awaited, async || (self.unread.lock().len() != count).then_some(())).await;
        }
    }

    #[track_caller]
    pub(crate) fn assert_empty(&self) {
        let unread = self.unread.lock();
        assert!(unread.is_empty(), "{:?}", unread.iter().map(|mail| &mail.headers).collect::<Vec<_>>());
    }
}
