//! The records of a room's log, and their encoding. Records name buyers by arrival, so erasure needs to change only a batch's ids.

use earlybird_draw::Randomness;
use earlybird_engine::Timestamp;
use earlybird_persistence::BuyerId;
use prost::Message;
use serde::{Deserialize, Serialize};

use super::encoding;
use crate::catalog::BodyError;

/// One change of a queue. Postcard stores the position of a variant, so new variants go at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum LogRecord {
    /// The next `count` ids of the batch get the next arrivals.
    Entered {
        count: u32,
    },
    Left {
        arrival: u32,
    },
    /// Numbers follow the order of arrival, for good.
    DrawSkipped,
    /// `draw_time` has come, and `count` arrivals take part. A new `draw_time` voids this until the announcement.
    DrawClosed {
        count: u32,
        draw_time: Timestamp,
    },
    DrawAnnounced {
        at: Timestamp,
        public_key: Vec<u8>,
        round: u64,
        round_time: Timestamp,
    },
    /// The draw is local if `signature` is empty.
    DrawCompleted {
        at: Timestamp,
        randomness: Randomness,
        signature: Vec<u8>,
    },
    /// All numbers up to this one are called.
    Called {
        number: u32,
    },
    /// The free seats of a performance when the room began to admit to it. The forecast ignores seats that were taken before.
    DateOpened {
        performance: String,
        free: u32,
    },
    /// The performance is about to be asked to admit these arrivals. No admission from that can end before `retry_until`.
    TurnsGiven {
        performance: String,
        retry_until: Timestamp,
        arrivals: Vec<u32>,
    },
    /// The admissions have failed or were for waitlists, and the buyers wait again with their numbers.
    TurnsReturned {
        arrivals: Vec<u32>,
    },
    /// The performance has admitted these arrivals, which uses up their turns.
    Admitted {
        performance: String,
        arrivals: Vec<u32>,
    },
    /// The turns that were just given are for waitlists only, so they can be returned after their use.
    TurnsForWaitlist {
        /// The earliest end of their admissions.
        until: Timestamp,
        arrivals: Vec<u32>,
    },
}

/// Records that are committed together, and the buyers that entered in them. An erased buyer is `None`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct RecordBatch {
    pub buyers: Vec<Option<BuyerId>>,
    pub records: Vec<LogRecord>,
    pub extension: Option<Box<LogExtension>>,
}

/// Fields of a batch that format 9 does not have. A field of one kind of record is a map by the record's position.
#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct LogExtension {}

impl RecordBatch {
    /// The store keeps the buyers beside this body.
    pub(super) fn encode_body(&self) -> Vec<u8> {
        encoding::encode(&self.records, self.extension.as_deref())
    }

    pub(super) fn decode(buyers: Vec<Option<BuyerId>>, body: &[u8]) -> Result<Self, BodyError> {
        let (records, extension) = encoding::decode(body)?;
        Ok(Self { buyers, records, extension })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_record_has_a_fixed_encoding() {
        let (at, performance) = (Timestamp(5), || "a".to_owned());
        let records = [
            (LogRecord::Entered { count: 300 }, vec![0, 172, 2]),
            (LogRecord::Left { arrival: 7 }, vec![1, 7]),
            (LogRecord::DrawSkipped, vec![2]),
            (LogRecord::DrawClosed { count: 7, draw_time: at }, vec![3, 7, 5]),
            (
                LogRecord::DrawAnnounced { at, public_key: vec![8], round: 7, round_time: Timestamp(6) },
                vec![4, 5, 1, 8, 7, 6],
            ),
            (
                LogRecord::DrawCompleted { at, randomness: [3; 32], signature: vec![8] },
                [&[5, 5][..], &[3; 32], &[1, 8]].concat(),
            ),
            (LogRecord::Called { number: 7 }, vec![6, 7]),
            (LogRecord::DateOpened { performance: performance(), free: 7 }, vec![7, 1, b'a', 7]),
            (
                LogRecord::TurnsGiven { performance: performance(), retry_until: at, arrivals: vec![7] },
                vec![8, 1, b'a', 5, 1, 7],
            ),
            (LogRecord::TurnsReturned { arrivals: vec![7] }, vec![9, 1, 7]),
            (LogRecord::Admitted { performance: performance(), arrivals: vec![7] }, vec![10, 1, b'a', 1, 7]),
            (LogRecord::TurnsForWaitlist { until: at, arrivals: vec![7] }, vec![11, 5, 1, 7]),
        ];
        for (record, bytes) in records {
            let batch = RecordBatch { records: vec![record], ..RecordBatch::default() };
            let bodies = [9, 10].map(|version| [&[version, 1][..], &bytes].concat());
            assert_eq!(batch.encode_body(), bodies[1]);
            for body in bodies {
                assert_eq!(RecordBatch::decode(Vec::new(), &body).unwrap(), batch);
            }
        }
    }

    #[test]
    fn extension_follows_the_records() {
        let batch = RecordBatch { extension: Some(Box::default()), ..RecordBatch::default() };
        assert_eq!(batch.encode_body(), [10, 0, 10, 0]);
        assert_eq!(RecordBatch::decode(Vec::new(), &batch.encode_body()).unwrap(), batch);
    }

    #[test]
    fn unknown_format_or_tag_and_damaged_batches_are_refused() {
        for body in [&[11, 0][..], &[10, 0, 10, 2, 15 << 3, 1], &[9, 1], &[9, 0, 10, 0], &[]] {
            assert!(RecordBatch::decode(Vec::new(), body).is_err(), "{body:?}");
        }
    }
}
