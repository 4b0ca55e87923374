//! The records of a room's log, and their encoding. Records name buyers by arrival, so erasure needs to change only a batch's ids.

use earlybird_draw::Randomness;
use earlybird_engine::Timestamp;
use earlybird_persistence::BuyerId;
use serde::{Deserialize, Serialize};

/// The first byte of a batch's body: the format that introduced this encoding.
const FORMAT: u8 = 9;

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
    /// The admissions have failed, and the buyers wait again with their numbers.
    TurnsReturned {
        arrivals: Vec<u32>,
    },
    /// The performance has admitted these arrivals, which uses up their turns.
    Admitted {
        performance: String,
        arrivals: Vec<u32>,
    },
}

/// Records that are committed together, and the buyers that entered in them. An erased buyer is `None`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct RecordBatch {
    pub buyers: Vec<Option<BuyerId>>,
    pub records: Vec<LogRecord>,
}

pub(super) fn encode_records(records: &[LogRecord]) -> Vec<u8> {
    postcard::to_extend(records, vec![FORMAT]).expect("records encode into a vector")
}

pub(super) fn decode_records(body: &[u8]) -> Result<Vec<LogRecord>, String> {
    match body.split_first() {
        Some((&FORMAT, records)) => postcard::from_bytes(records).map_err(|error| error.to_string()),
        _ => Err("its format is unknown".to_owned()),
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
        ];
        for (record, bytes) in records {
            let (records, body) = (vec![record], [&[9, 1][..], &bytes].concat());
            assert_eq!(encode_records(&records), body);
            assert_eq!(decode_records(&body), Ok(records));
        }
        assert!(decode_records(&[10, 0]).is_err() && decode_records(&[9, 1]).is_err());
    }
}
