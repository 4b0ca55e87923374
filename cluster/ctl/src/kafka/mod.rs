//! A producer for Kafka, with no more than `earlybirdctl kafka` needs.
//!
//! Each batch waits for the one before it, so the records of a key are in their order. After an error nothing is known of the cluster, and
//! whoever sends the same records again may write some of them twice.

mod wire;

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::time::Duration;

use crc::{CRC_32_ISO_HDLC, Crc};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::timeout;

pub(crate) use wire::Record;

/// By which a key has its partition: other clients, such as librdkafka's, find it in the same one.
static PARTITIONER: Crc<u32> = Crc::<u32>::new(&CRC_32_ISO_HDLC);

/// How long a broker may take. It waits for its replicas, though not so long.
const ANSWER_WITHIN: Duration = Duration::from_secs(40);
const ANSWER_BYTES_MAX: usize = 16 << 20;
/// With so many changes, a batch is mostly smaller than the megabyte that a topic allows if nobody says otherwise.
const BATCH_RECORDS_MAX: usize = 500;

pub(crate) struct Producer {
    /// Those to begin with.
    brokers: Vec<String>,
    topic: String,
    /// The address of the leader of each partition; empty while they are not known.
    leaders: Vec<String>,
    connections: HashMap<String, TcpStream>,
}

impl Producer {
    pub(crate) fn new(brokers: Vec<String>, topic: String) -> Self {
        Self { brokers, topic, leaders: Vec::new(), connections: HashMap::new() }
    }

    /// Writes records, and returns once all replicas that are in time have them.
    ///
    /// # Errors
    /// Why some of them may not be there.
    pub(crate) async fn send(&mut self, records: &[Record]) -> Result<(), String> {
        let sent = self.try_to_send(records).await;
        if sent.is_err() {
            self.leaders.clear();
            self.connections.clear();
        }
        sent
    }

    async fn try_to_send(&mut self, records: &[Record]) -> Result<(), String> {
        if self.leaders.is_empty() {
            self.leaders = self.find_leaders().await?;
        }
        let mut partitions: BTreeMap<usize, Vec<&Record>> = BTreeMap::new();
        for record in records {
            let partition = PARTITIONER.checksum(record.key.as_bytes()) as usize % self.leaders.len();
            partitions.entry(partition).or_default().push(record);
        }
        for (partition, records) in partitions {
            let leader = self.leaders[partition].clone();
            let mut batches: Vec<&[&Record]> = records.chunks(BATCH_RECORDS_MAX).rev().collect();
            while let Some(batch) = batches.pop() {
                let answer = self.call(&leader, &wire::produce(&self.topic, partition, batch)).await?;
                let refused = |why: &str| format!("{leader}, topic {}: {why}", self.topic);
                if wire::read_produced(&answer).map_err(|why| refused(&why))? {
                    continue;
                }
                // What is too large may be written in halves.
                if batch.len() == 1 {
                    return Err(refused("a change is larger than the topic allows"));
                }
                let (first, second) = batch.split_at(batch.len() / 2);
                batches.extend([second, first]);
            }
        }
        Ok(())
    }

    /// Asks one broker after the other.
    async fn find_leaders(&mut self) -> Result<Vec<String>, String> {
        let (request, mut why) = (wire::ask_for_leaders(&self.topic), "no broker was named".to_owned());
        for broker in self.brokers.clone() {
            let answered = self.call(&broker, &request).await;
            match answered.and_then(|answer| wire::read_leaders(&answer)) {
                Ok(leaders) if leaders.is_empty() => why = format!("{broker}: the topic has no partitions"),
                Ok(leaders) => return Ok(leaders),
                Err(error) => why = format!("{broker}, topic {}: {error}", self.topic),
            }
        }
        Err(why)
    }

    /// Sends a request, and returns the answer behind its header.
    async fn call(&mut self, address: &str, request: &[u8]) -> Result<Vec<u8>, String> {
        let exchange = async {
            // After an error it is not put back.
            let mut stream = match self.connections.remove(address) {
                Some(stream) => stream,
                None => TcpStream::connect(address).await?,
            };
            stream.set_nodelay(true)?;
            stream.write_all(request).await?;
            let length = usize::try_from(stream.read_i32().await?).unwrap_or(usize::MAX);
            if !(4..=ANSWER_BYTES_MAX).contains(&length) {
                return Err(io::Error::other("this is not a Kafka broker, or it requires TLS"));
            }
            // The number of the request.
            stream.read_i32().await?;
            let mut answer = vec![0; length - 4];
            stream.read_exact(&mut answer).await?;
            self.connections.insert(address.to_owned(), stream);
            Ok(answer)
        };
        match timeout(ANSWER_WITHIN, exchange).await {
            Ok(answer) => answer.map_err(|error| format!("{address}: {error}")),
            Err(_) => Err(format!("{address}: no answer within {ANSWER_WITHIN:?}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    /// The longest request that the broker takes.
    const REQUEST_BYTES_MAX: usize = 500;

    /// The leader of a topic with one partition. Returns what was written to it, once the producer is gone.
    async fn run_broker(listener: TcpListener) -> Vec<u8> {
        let port = listener.local_addr().expect("an address").port();
        let (mut stream, _) = listener.accept().await.expect("a producer");
        let mut written = Vec::new();
        while let Ok(length) = stream.read_i32().await {
            let mut request = vec![0; length as usize];
            stream.read_exact(&mut request).await.expect("a request");
            // Behind the number of the request, all names are empty.
            let mut answer = 0_i32.to_be_bytes().to_vec();
            if request.starts_with(&[0, 0]) {
                let is_taken = request.len() <= REQUEST_BYTES_MAX;
                answer.extend([0, 0, 0, 1, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, if is_taken { 0 } else { 10 }]);
                if is_taken {
                    written.extend(request);
                }
            } else {
                answer.extend([0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 9]);
                answer.extend(b"127.0.0.1");
                answer.extend(i32::from(port).to_be_bytes());
                // The rack, the cluster and who controls it, one topic, and its partition 0 with the leader 1.
                answer.extend([0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0]);
                answer.extend([0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0]);
            }
            stream.write_i32(answer.len() as i32).await.expect("the producer waits");
            stream.write_all(&answer).await.expect("the producer waits");
        }
        written
    }

    #[tokio::test]
    async fn what_is_too_large_for_one_batch_is_written_in_parts() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address").to_string();
        let broker = tokio::spawn(run_broker(listener));
        let mut producer = Producer::new(vec![address], "seats".to_owned());
        let record = |number: usize, bytes| Record {
            key: format!("key-{number}"),
            value: vec![b'.'; bytes],
            unix_ms: 0,
        };
        let records: Vec<Record> = (0..10).map(|number| record(number, 100)).collect();
        producer.send(&records).await.expect("it is written");
        let refused = producer.send(&[record(10, REQUEST_BYTES_MAX)]).await.expect_err("it cannot be halved");
        assert!(refused.ends_with("a change is larger than the topic allows"), "{refused}");

        let written = broker.await.expect("it ends with the connection");
        let written = String::from_utf8_lossy(&written);
        let keys: Vec<&str> = written.match_indices("key-").map(|(at, _)| &written[at..at + 5]).collect();
        assert_eq!(keys, records.iter().map(|record| record.key.as_str()).collect::<Vec<_>>());
    }
}
