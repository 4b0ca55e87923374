//! Writes waiting applications together, so that one commit serves many buyers.

use std::collections::{BTreeMap, HashMap};

use earlybird_persistence::{ApplicationRow, BallotStore, BuyerId};
use tokio::sync::{Mutex, mpsc, oneshot};

use super::error::BallotError;

const WAITING_MAX: usize = 20_000;
const BATCH_MAX: usize = 1_000;

/// The receipt, or none if the ballot has closed.
type ReceiptReply = oneshot::Sender<Result<Option<u64>, BallotError>>;
type QueuedApplication = (String, ApplicationRow, ReceiptReply);

pub(super) struct ApplicationIntake {
    queue: mpsc::Sender<QueuedApplication>,
    waiting: Mutex<mpsc::Receiver<QueuedApplication>>,
}

impl ApplicationIntake {
    pub(super) fn new() -> Self {
        let (queue, waiting) = mpsc::channel(WAITING_MAX);
        Self { queue, waiting: Mutex::new(waiting) }
    }

    /// Returns the receipt once the application is durable, or none if the ballot has closed.
    pub(super) async fn write(&self, ballot: &str, row: ApplicationRow) -> Result<Option<u64>, BallotError> {
        let (reply, receipt) = oneshot::channel();
        self.queue.try_send((ballot.to_owned(), row, reply)).map_err(|_| BallotError::Overloaded)?;
        receipt.await.unwrap_or_else(|_| Err(BallotError::Delayed("the node is going down".to_owned())))
    }

    pub(super) async fn keep_writing(&self, store: &dyn BallotStore) {
        let (mut waiting, mut batch) = (self.waiting.lock().await, Vec::new());
        while waiting.recv_many(&mut batch, BATCH_MAX).await > 0 {
            // A buyer's last application in a batch replaces the earlier ones. The order of buyers keeps two nodes from a deadlock.
            let mut ballots: BTreeMap<String, (BTreeMap<Option<BuyerId>, ApplicationRow>, Vec<_>)> =
                BTreeMap::new();
            for (ballot, row, reply) in batch.drain(..).filter(|(.., reply)| !reply.is_closed()) {
                let (rows, replies) = ballots.entry(ballot).or_default();
                replies.push((row.buyer.clone(), reply));
                rows.insert(row.buyer.clone(), row);
            }
            for (ballot, (rows, replies)) in ballots {
                let written = store.put_applications(&ballot, &Vec::from_iter(rows.into_values())).await;
                let receipts = written.map(HashMap::<BuyerId, u64>::from_iter);
                for (buyer, reply) in replies {
                    let receipt = receipts
                        .as_ref()
                        .map(|receipts| buyer.and_then(|buyer| receipts.get(&buyer).copied()));
                    drop(reply.send(receipt.map_err(|error| BallotError::Delayed(error.to_string()))));
                }
            }
        }
    }
}
