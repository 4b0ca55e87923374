//! The two messages of Kafka's protocol that a producer needs (<https://kafka.apache.org/protocol>), in versions that every broker since
//! 2.1 speaks.

use std::collections::{BTreeMap, HashMap};

use crc::{CRC_32_ISCSI, Crc};
use prost_reflect::prost::encoding::encode_varint;

static CHECKSUM: Crc<u32> = Crc::<u32>::new(&CRC_32_ISCSI);

/// How long a leader may wait until its replicas have a batch.
const REPLICAS_WITHIN_MS: i32 = 30_000;

/// What is written to a topic.
pub(crate) struct Record {
    pub(crate) key: String,
    pub(crate) value: Vec<u8>,
    pub(crate) unix_ms: i64,
}

/// Asks who leads the partitions of a topic. A broker that may make topics makes it.
pub(super) fn ask_for_leaders(topic: &str) -> Vec<u8> {
    let mut body = 1_i32.to_be_bytes().to_vec();
    put_text(&mut body, topic);
    body.push(1);
    request(3, 4, &body)
}

/// Writes a batch to a partition, and is answered once all replicas that are in time have it.
pub(super) fn produce(topic: &str, partition: usize, records: &[&Record]) -> Vec<u8> {
    let batch = write_batch(records);
    // Without a transaction.
    let mut body = (-1_i16).to_be_bytes().to_vec();
    body.extend((-1_i16).to_be_bytes());
    body.extend(REPLICAS_WITHIN_MS.to_be_bytes());
    body.extend(1_i32.to_be_bytes());
    put_text(&mut body, topic);
    body.extend(1_i32.to_be_bytes());
    body.extend((partition as i32).to_be_bytes());
    body.extend((batch.len() as i32).to_be_bytes());
    body.extend(batch);
    request(0, 7, &body)
}

/// Puts the length and the header before a request. Each connection has one at a time, so their numbers tell nothing.
fn request(kind: i16, version: i16, body: &[u8]) -> Vec<u8> {
    let mut header = [kind.to_be_bytes(), version.to_be_bytes()].concat();
    header.extend(0_i32.to_be_bytes());
    put_text(&mut header, "earlybirdctl");
    let length = (header.len() + body.len()) as i32;
    [&length.to_be_bytes()[..], &header, body].concat()
}

fn put_text(to: &mut Vec<u8>, text: &str) {
    to.extend((text.len() as i16).to_be_bytes());
    to.extend(text.as_bytes());
}

/// Numbers of records may be negative, and small ones are short.
fn put_number(to: &mut Vec<u8>, number: i64) {
    encode_varint(((number << 1) ^ (number >> 63)).cast_unsigned(), to);
}

/// A batch of the format 2, neither compressed nor of a transaction.
fn write_batch(records: &[&Record]) -> Vec<u8> {
    let times = || records.iter().map(|record| record.unix_ms);
    let (first_ms, last_ms) = (times().next().unwrap_or(0), times().max().unwrap_or(0));
    let count = records.len() as i32;
    let mut checked = 0_i16.to_be_bytes().to_vec();
    checked.extend((count - 1).to_be_bytes());
    checked.extend(first_ms.to_be_bytes());
    checked.extend(last_ms.to_be_bytes());
    // Without the number of a producer, its epoch and the first number of its records.
    checked.extend([0xff; 8 + 2 + 4]);
    checked.extend(count.to_be_bytes());
    for (place, record) in (0..).zip(records) {
        let mut body = vec![0];
        put_number(&mut body, record.unix_ms - first_ms);
        put_number(&mut body, place);
        for part in [record.key.as_bytes(), &record.value[..]] {
            put_number(&mut body, part.len() as i64);
            body.extend(part);
        }
        // Without headers.
        put_number(&mut body, 0);
        put_number(&mut checked, body.len() as i64);
        checked.extend(body);
    }
    // The broker gives the first number. Behind the length are the epoch of the leader, the format, and the checksum.
    let mut batch = 0_i64.to_be_bytes().to_vec();
    batch.extend((checked.len() as i32 + 9).to_be_bytes());
    batch.extend(0_i32.to_be_bytes());
    batch.push(2);
    batch.extend(CHECKSUM.checksum(&checked).to_be_bytes());
    batch.extend(checked);
    batch
}

/// The address of the leader of each partition.
///
/// # Errors
/// Why they are not known.
pub(super) fn read_leaders(answer: &[u8]) -> Result<Vec<String>, String> {
    let Topic { error, leaders, brokers } = Answer(answer).read_topic().ok_or(UNREADABLE)?;
    check(error)?;
    let address = |(partition, leader): (i32, i32)| {
        let address = brokers.get(&leader).cloned();
        address.ok_or_else(|| format!("partition {partition} has no leader"))
    };
    leaders.into_iter().map(address).collect()
}

/// Whether a batch was written; if not, it is larger than the topic allows.
///
/// # Errors
/// Another reason why it was not.
pub(super) fn read_produced(answer: &[u8]) -> Result<bool, String> {
    match Answer(answer).read_produced().ok_or(UNREADABLE)? {
        // For a message, or for a segment of the log.
        10 | 18 => Ok(false),
        error => check(error).map(|()| true),
    }
}

const UNREADABLE: &str = "the reply does not follow the Kafka protocol";

fn check(error: i16) -> Result<(), String> {
    let what = match error {
        0 => return Ok(()),
        3 => "there is no such topic",
        5 | 6 => "another broker is becoming the leader",
        17 => "a topic cannot have that name",
        19 | 20 => "too few replicas are in sync",
        29 => "access to the topic is not authorised",
        _ => return Err(format!("Kafka's error {error}")),
    };
    Err(what.to_owned())
}

struct Topic {
    error: i16,
    /// The number of the broker, by partition.
    leaders: BTreeMap<i32, i32>,
    /// Addresses by number.
    brokers: HashMap<i32, String>,
}

/// What is left of an answer.
struct Answer<'a>(&'a [u8]);

impl Answer<'_> {
    fn read_topic(mut self) -> Option<Topic> {
        self.skip(4)?;
        let mut brokers = HashMap::new();
        for _ in 0..self.int()? {
            let (number, host, port) = (self.int()?, self.text()?, self.int()?);
            brokers.insert(number, format!("{host}:{port}"));
            // Its rack.
            self.text()?;
        }
        // The name of the cluster, and who controls it.
        self.text()?;
        self.skip(4)?;
        if self.int()? != 1 {
            return None;
        }
        let error = self.short()?;
        self.text()?;
        self.skip(1)?;
        let mut leaders = BTreeMap::new();
        for _ in 0..self.int()? {
            self.skip(2)?;
            leaders.insert(self.int()?, self.int()?);
            for _replicas_and_those_in_time in 0..2 {
                let count = usize::try_from(self.int()?).ok()?;
                self.skip(count.checked_mul(4)?)?;
            }
        }
        Some(Topic { error, leaders, brokers })
    }

    fn read_produced(mut self) -> Option<i16> {
        self.skip(4)?;
        self.text()?;
        // One partition, and its number.
        self.skip(8)?;
        self.short()
    }

    fn take<const N: usize>(&mut self) -> Option<[u8; N]> {
        let (bytes, rest) = self.0.split_first_chunk()?;
        self.0 = rest;
        Some(*bytes)
    }

    fn skip(&mut self, bytes: usize) -> Option<()> {
        self.0 = self.0.get(bytes..)?;
        Some(())
    }

    fn short(&mut self) -> Option<i16> {
        self.take().map(i16::from_be_bytes)
    }

    fn int(&mut self) -> Option<i32> {
        self.take().map(i32::from_be_bytes)
    }

    /// One that is not given is empty.
    fn text(&mut self) -> Option<String> {
        let length = usize::try_from(self.short()?).unwrap_or(0);
        let (text, rest) = self.0.split_at_checked(length)?;
        self.0 = rest;
        Some(String::from_utf8_lossy(text).into_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hex(bytes: &[u8]) -> String {
        bytes.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    /// As librdkafka writes it.
    #[test]
    fn a_batch_is_as_others_write_it() {
        let record =
            |key: &str, value: &str, unix_ms| Record { key: key.into(), value: value.into(), unix_ms };
        let first = record("performances/a", r#"{"id":1}"#, 1_700_000_000_000);
        let second = record("performances/b", "{}", 1_700_000_000_005);
        let expected = concat!(
            "00000000000000000000006500000000024b7f29670000000000010000018bcfe568000000018bcfe56805",
            "ffffffffffffffffffffffffffff00000002380000001c706572666f726d616e6365732f61107b226964223a317d00",
            "2c000a021c706572666f726d616e6365732f62047b7d00"
        );
        assert_eq!(hex(&write_batch(&[&first, &second])), expected);
    }

    #[test]
    fn a_request_says_how_long_it_is() {
        let request = ask_for_leaders("seats");
        assert_eq!(request[..4], (request.len() as i32 - 4).to_be_bytes());
        let expected =
            "00000022 0003 0004 00000000 000c 6561726c796269726463746c 00000001 0005 7365617473 01";
        assert_eq!(hex(&request), expected.replace(' ', ""));
    }

    /// Two partitions, whose leaders are these brokers.
    fn answer(error: i16, leaders: [i32; 2]) -> Vec<u8> {
        let mut answer = [0, 0, 0, 0, 0, 0, 0, 2].to_vec();
        for (number, host) in [(1_i32, "kafka-1"), (2, "kafka-2")] {
            answer.extend(number.to_be_bytes());
            put_text(&mut answer, host);
            answer.extend(9_092_i32.to_be_bytes());
            // No rack.
            answer.extend([0xff, 0xff]);
        }
        put_text(&mut answer, "cluster");
        answer.extend([0, 0, 0, 1, 0, 0, 0, 1]);
        answer.extend(error.to_be_bytes());
        put_text(&mut answer, "seats");
        answer.extend([0, 0, 0, 0, 2]);
        // In any order.
        for (partition, leader) in [(1_i32, leaders[1]), (0, leaders[0])] {
            answer.extend([0, 0]);
            answer.extend(partition.to_be_bytes());
            answer.extend(leader.to_be_bytes());
            answer.extend([0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0]);
        }
        answer
    }

    #[test]
    fn leaders_are_found() {
        assert_eq!(read_leaders(&answer(0, [2, 1])), Ok(vec!["kafka-2:9092".into(), "kafka-1:9092".into()]));
        assert_eq!(read_leaders(&answer(0, [2, -1])), Err("partition 1 has no leader".into()));
        assert_eq!(read_leaders(&answer(3, [2, 1])), Err("there is no such topic".into()));
        let whole = answer(0, [2, 1]);
        for length in 0..whole.len() {
            assert!(read_leaders(&whole[..length]).is_err(), "{length} bytes of it");
        }
    }

    #[test]
    fn a_batch_that_was_not_written_is_noticed() {
        for (error, expected) in
            [(0_i16, Ok(true)), (10, Ok(false)), (6, Err("another broker is becoming the leader".to_owned()))]
        {
            let mut answer = 1_i32.to_be_bytes().to_vec();
            put_text(&mut answer, "seats");
            answer.extend([0, 0, 0, 1, 0, 0, 0, 3]);
            answer.extend(error.to_be_bytes());
            assert_eq!(read_produced(&answer), expected);
        }
        assert!(read_produced(b"HTTP/1.1 400 Bad Request").is_err());
    }
}
