//! The mail server of all buyers. It keeps only sign-in codes and the names of ticket files.

use std::collections::{HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use mail_parser::MessageParser;
use mailin::{Action, Handler, Response, SessionBuilder};
use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep};

use crate::ids::Buyer;
use crate::limits::TICK;

const CODE_DIGITS: usize = 6;

#[derive(Default)]
pub(super) struct Mailbox {
    codes: Mutex<HashMap<Buyer, oneshot::Sender<String>>>,
    /// A message that comes twice counts once.
    tickets: Mutex<HashMap<Buyer, HashSet<String>>>,
    stopped_until: Mutex<Option<Instant>>,
}

struct Delivery {
    mailbox: Arc<Mailbox>,
    message: Vec<u8>,
}

pub(super) fn write_address(mark: u32, buyer: Buyer) -> String {
    format!("{}@rush-{mark:08x}.example", buyer.0)
}

impl Mailbox {
    pub(super) async fn open(address: SocketAddr) -> anyhow::Result<Arc<Self>> {
        let listener = TcpListener::bind(address)
            .await
            .with_context(|| format!("--smtp-listen: cannot listen on {address}"))?;
        let mailbox = Arc::new(Self::default());
        let served = Arc::clone(&mailbox);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(Arc::clone(&served).receive(stream));
            }
        });
        Ok(mailbox)
    }

    /// Closes each connection without an answer meanwhile.
    pub(super) fn stop_for(&self, outage: Duration) {
        *self.stopped_until.lock() = Some(Instant::now() + outage);
    }

    pub(super) fn expect_code(&self, buyer: Buyer) -> oneshot::Receiver<String> {
        let (sender, code) = oneshot::channel();
        self.codes.lock().insert(buyer, sender);
        code
    }

    /// `paid` names a buyer once for each order. Returns those who lack tickets when none has come for `patience`.
    pub(super) async fn wait_for_tickets(&self, paid: &[Buyer], patience: Duration) -> Vec<Buyer> {
        let (mut owed, mut last_at) = (HashMap::<Buyer, usize>::new(), Instant::now());
        paid.iter().for_each(|&buyer| *owed.entry(buyer).or_default() += 1);
        while !owed.is_empty() && last_at.elapsed() < patience {
            sleep(TICK).await;
            let (tickets, before) = (self.tickets.lock(), owed.len());
            owed.retain(|buyer, orders| tickets.get(buyer).map_or(0, HashSet::len) < *orders);
            if owed.len() < before {
                last_at = Instant::now();
            }
        }
        owed.into_keys().collect()
    }

    async fn receive(self: Arc<Self>, stream: TcpStream) -> std::io::Result<()> {
        let delivery = Delivery { mailbox: Arc::clone(&self), message: Vec::new() };
        let mut session = SessionBuilder::new("localhost").build(stream.peer_addr()?.ip(), delivery);
        let (mut stream, mut line, mut response) = (BufReader::new(stream), Vec::new(), session.greeting());
        while self.stopped_until.lock().is_none_or(|until| until <= Instant::now()) {
            if response.action != Action::NoReply {
                stream.write_all(&response.buffer()?).await?;
            }
            line.clear();
            if response.action == Action::Close || stream.read_until(b'\n', &mut line).await? == 0 {
                break;
            }
            response = session.process(&line);
        }
        Ok(())
    }

    fn read_message(&self, raw: &[u8]) -> Option<()> {
        let message = MessageParser::default().parse(raw)?;
        let buyer = Buyer(message.to()?.first()?.address()?.split('@').next()?.parse().ok()?);
        if let Some(file) = message.attachments().find(|part| part.decoded().starts_with(b"%PDF")) {
            self.tickets.lock().entry(buyer).or_default().insert(file.attachment_name()?.to_owned());
            return Some(());
        }
        let text = message.body_text(0)?;
        let code =
            text.split_whitespace().find(|word| word.len() == CODE_DIGITS && word.parse::<u32>().is_ok())?;
        self.codes.lock().remove(&buyer)?.send(code.to_owned()).ok()
    }
}

impl Handler for Delivery {
    fn data(&mut self, line: &[u8]) -> std::io::Result<()> {
        self.message.extend(line);
        Ok(())
    }

    fn data_end(&mut self) -> Response {
        self.mailbox.read_message(&std::mem::take(&mut self.message));
        mailin::response::OK
    }
}
