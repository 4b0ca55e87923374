//! A connection to one broker, through `rskafka`'s messenger.
//!
//! `rskafka`'s `PartitionClient` is not used. It sends a batch again whenever the reply carries a throttle time, although
//! the broker has stored that batch, so a quota would fill the topic with duplicates. Its `Client` also reduces a wrong
//! password and an unreachable broker to the same error type.

use std::collections::HashMap;
use std::io::ErrorKind;
use std::time::Duration;

use rskafka::messenger::Messenger;
use rskafka::protocol::messages::{
    MetadataRequest, MetadataRequestTopic, ProduceRequest, ProduceRequestPartitionData,
    ProduceRequestTopicData,
};
use rskafka::protocol::primitives::{Int16, Int32, NullableString, Records, String_};
use rskafka::protocol::record::{
    self, ControlBatchOrRecords, RecordBatch, RecordBatchCompression, RecordBatchTimestampType,
};
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite, BufStream};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsConnector;

use super::access::Access;
use super::error::Cause;

/// The time that a leader may wait for its replicas.
const REPLICATION_TIMEOUT_MS: i32 = 30_000;
/// Longer than the wait for replicas, so that the broker's own error arrives first.
const REPLY_TIMEOUT: Duration = Duration::from_secs(40);
const REPLY_BYTES_MAX: usize = 16 << 20;
/// The leader replies once all in-sync replicas have the batch.
const ACKS_ALL: i16 = -1;

pub(crate) struct Record {
    pub(crate) key: String,
    pub(crate) value: Vec<u8>,
}

/// TCP, with or without TLS.
trait Transport: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Transport for T {}

pub(super) struct BrokerConnection {
    messenger: Messenger<BufStream<Box<dyn Transport>>>,
    /// The pause that the broker's quota requires before the next batch.
    throttle: Duration,
}

impl BrokerConnection {
    /// Connects and authenticates.
    pub(super) async fn open(address: &str, access: &Access) -> Result<Self, Cause> {
        limit_time(async {
            let stream = BufStream::new(open_transport(address, access).await?);
            let mut messenger = Messenger::new(stream, REPLY_BYTES_MAX, "earlybirdctl".into());
            messenger.sync_versions().await?;
            if let Some(sasl) = &access.sasl {
                messenger.do_sasl(sasl.clone()).await?;
            }
            Ok(Self { messenger, throttle: Duration::ZERO })
        })
        .await
    }

    /// Returns the address of the leader of each partition. A broker that may create topics creates a missing one.
    pub(super) async fn find_leaders(&self, topic: &str) -> Result<Vec<String>, Cause> {
        let topics = Some(vec![MetadataRequestTopic { name: String_(topic.to_owned()) }]);
        let request = self.messenger.request(MetadataRequest { topics, allow_auto_topic_creation: None });
        let reply = limit_time(async { request.await.map_err(|error| Cause::from(&error)) }).await?;
        let addresses: HashMap<i32, String> = reply
            .brokers
            .iter()
            .map(|broker| (broker.node_id.0, format!("{}:{}", broker.host.0, broker.port.0)))
            .collect();
        let mut topic = reply.topics.into_iter().next().ok_or_else(report_missing_topic)?;
        if let Some(code) = topic.error {
            return Err(code.into());
        }
        if topic.partitions.is_empty() {
            return Err(Cause::Transient("the topic has no partitions".to_owned()));
        }
        topic.partitions.sort_by_key(|partition| partition.partition_index.0);
        let leaders = topic.partitions.iter().map(|partition| {
            let address = addresses.get(&partition.leader_id.0).cloned();
            address.ok_or_else(|| {
                Cause::Transient(format!("partition {} has no leader", partition.partition_index.0))
            })
        });
        leaders.collect()
    }

    /// Writes one batch, and returns once all in-sync replicas have it.
    pub(super) async fn produce(
        &mut self,
        topic: &str,
        partition: usize,
        records: &[&Record],
    ) -> Result<(), Cause> {
        if !self.throttle.is_zero() {
            sleep(self.throttle).await;
        }
        let records = Records(vec![build_batch(records)]);
        let partition_data = vec![ProduceRequestPartitionData { index: Int32(partition as i32), records }];
        let request = self.messenger.request(ProduceRequest {
            transactional_id: NullableString(None),
            acks: Int16(ACKS_ALL),
            timeout_ms: Int32(REPLICATION_TIMEOUT_MS),
            topic_data: vec![ProduceRequestTopicData { name: String_(topic.to_owned()), partition_data }],
        });
        let reply = limit_time(async { request.await.map_err(|error| Cause::from(&error)) }).await?;
        let throttle_ms = reply.throttle_time_ms.and_then(|ms| u64::try_from(ms.0).ok());
        self.throttle = Duration::from_millis(throttle_ms.unwrap_or(0));
        let result = reply.responses.first().and_then(|topic| topic.partition_responses.first());
        result.ok_or_else(report_missing_topic)?.error.map_or(Ok(()), |code| Err(code.into()))
    }
}

async fn open_transport(address: &str, access: &Access) -> Result<Box<dyn Transport>, Cause> {
    let refuse_address = || Cause::Permanent("expected an address such as kafka-1:9092".to_owned());
    let (host, _port) =
        address.rsplit_once(':').filter(|(host, _)| !host.contains('/')).ok_or_else(refuse_address)?;
    let host = host.trim_matches(['[', ']']);
    // Checked for each connection, because a broker names the addresses of the leaders.
    access.check_password_transport(host).map_err(Cause::Permanent)?;
    let stream = TcpStream::connect(address).await.map_err(|error| match error.kind() {
        ErrorKind::InvalidInput => refuse_address(),
        _ => Cause::from(&error),
    })?;
    stream.set_nodelay(true).map_err(|error| Cause::from(&error))?;
    let Some(tls) = &access.tls else { return Ok(Box::new(stream)) };
    let name = ServerName::try_from(host.to_owned()).map_err(|_| refuse_address())?;
    let stream = TlsConnector::from(tls.clone()).connect(name, stream).await;
    Ok(Box::new(stream.map_err(|error| Cause::from(&error))?))
}

async fn limit_time<T>(exchange: impl Future<Output = Result<T, Cause>>) -> Result<T, Cause> {
    let outcome = timeout(REPLY_TIMEOUT, exchange).await;
    outcome.map_err(|_| Cause::Transient(format!("no answer within {REPLY_TIMEOUT:?}")))?
}

fn report_missing_topic() -> Cause {
    Cause::Transient("the reply does not mention the topic".to_owned())
}

/// A batch without compression, transaction or producer id.
///
/// Its time is the present, and not that of the changes. Kafka counts retention from it, and would delete old
/// changes at once.
fn build_batch(records: &[&Record]) -> RecordBatch {
    let now_ms = jiff::Timestamp::now().as_millisecond();
    let entries = (0..).zip(records).map(|(offset_delta, record)| record::Record {
        timestamp_delta: 0,
        offset_delta,
        key: Some(record.key.clone().into_bytes()),
        value: Some(record.value.clone()),
        headers: Vec::new(),
    });
    RecordBatch {
        base_offset: 0,
        partition_leader_epoch: 0,
        last_offset_delta: records.len() as i32 - 1,
        first_timestamp: now_ms,
        max_timestamp: now_ms,
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        records: ControlBatchOrRecords::Records(entries.collect()),
        compression: RecordBatchCompression::NoCompression,
        is_transactional: false,
        timestamp_type: RecordBatchTimestampType::CreateTime,
    }
}
