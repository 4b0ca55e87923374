//! The producer behind `earlybirdctl kafka`.
//!
//! Each batch waits for the one before it, so the records of a key stay in order. After an error the producer forgets the
//! leaders and connections, and sending the same records again may write some of them twice.

mod access;
mod connection;
mod error;
mod partitioner;

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap};

pub(crate) use access::{Access, AccessFlags};
use connection::BrokerConnection;
pub(crate) use connection::Record;
use error::Cause;
pub(crate) use error::KafkaError;
pub(crate) use partitioner::Partitioner;

/// With this many changes, a batch is usually below a topic's default limit of one megabyte.
const BATCH_RECORDS_MAX: usize = 500;

pub(crate) struct Producer {
    /// The bootstrap brokers.
    brokers: Vec<String>,
    topic: String,
    partitioner: Partitioner,
    access: Access,
    /// The address of the leader of each partition; empty while they are not known.
    leaders: Vec<String>,
    /// Open connections by address.
    connections: HashMap<String, BrokerConnection>,
}

impl Producer {
    pub(crate) fn new(brokers: Vec<String>, topic: String, partitioner: Partitioner, access: Access) -> Self {
        Self { brokers, topic, partitioner, access, leaders: Vec::new(), connections: HashMap::new() }
    }

    /// Writes records, and returns once all in-sync replicas have them. Without records it only looks up the topic.
    ///
    /// # Errors
    /// Some of the records may be missing from the topic.
    pub(crate) async fn send(&mut self, records: &[Record]) -> Result<(), KafkaError> {
        let sent = self.try_to_send(records).await;
        if sent.is_err() {
            self.leaders.clear();
            self.connections.clear();
        }
        sent
    }

    async fn try_to_send(&mut self, records: &[Record]) -> Result<(), KafkaError> {
        if self.leaders.is_empty() {
            self.leaders = self.find_leaders().await?;
        }
        let mut partitions: BTreeMap<usize, Vec<&Record>> = BTreeMap::new();
        for record in records {
            let partition = self.partitioner.choose_partition(record.key.as_bytes(), self.leaders.len());
            partitions.entry(partition).or_default().push(record);
        }
        for (partition, records) in partitions {
            let leader = self.leaders[partition].clone();
            let written = self.write_partition(&leader, partition, &records).await;
            written.map_err(|cause| cause.at(&leader, &self.topic))?;
        }
        Ok(())
    }

    async fn write_partition(
        &mut self,
        leader: &str,
        partition: usize,
        records: &[&Record],
    ) -> Result<(), Cause> {
        let topic = self.topic.clone();
        let connection = self.connect(leader).await?;
        let mut batches: Vec<&[&Record]> = records.chunks(BATCH_RECORDS_MAX).rev().collect();
        while let Some(batch) = batches.pop() {
            match connection.produce(&topic, partition, batch).await {
                Err(Cause::TooLarge) if batch.len() > 1 => {
                    let (first, second) = batch.split_at(batch.len() / 2);
                    batches.extend([second, first]);
                }
                written => written?,
            }
        }
        Ok(())
    }

    /// Asks one bootstrap broker after the other. If all fail, a permanent error takes precedence.
    async fn find_leaders(&mut self) -> Result<Vec<String>, KafkaError> {
        let topic = self.topic.clone();
        let mut error = KafkaError::Permanent("no broker was named".to_owned());
        for (index, broker) in self.brokers.clone().iter().enumerate() {
            match async { self.connect(broker).await?.find_leaders(&topic).await }.await {
                Ok(leaders) => return Ok(leaders),
                Err(cause) => {
                    self.connections.remove(broker);
                    if index == 0 || matches!(error, KafkaError::Transient(_)) {
                        error = cause.hint_at_access().at(broker, &topic);
                    }
                }
            }
        }
        Err(error)
    }

    async fn connect(&mut self, address: &str) -> Result<&mut BrokerConnection, Cause> {
        Ok(match self.connections.entry(address.to_owned()) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(BrokerConnection::open(address, &self.access).await?),
        })
    }
}
