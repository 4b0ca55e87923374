//! Maps the key of a record to a partition.

use clap::ValueEnum;
use crc::{CRC_32_ISO_HDLC, Crc};

static CRC32: Crc<u32> = Crc::<u32>::new(&CRC_32_ISO_HDLC);

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Partitioner {
    /// The default of librdkafka
    Crc32,
    /// The default of Kafka's Java client
    Murmur2,
}

impl Partitioner {
    pub(super) fn choose_partition(self, key: &[u8], partitions: usize) -> usize {
        let hash = match self {
            Self::Crc32 => CRC32.checksum(key),
            // Java clears the sign bit.
            Self::Murmur2 => murmur2(key) & 0x7fff_ffff,
        };
        hash as usize % partitions
    }
}

/// The 32-bit MurmurHash2 with Kafka's seed.
fn murmur2(key: &[u8]) -> u32 {
    const SEED: u32 = 0x9747_b28c;
    const FACTOR: u32 = 0x5bd1_e995;
    let (words, tail) = key.as_chunks::<4>();
    let mut hash = SEED ^ key.len() as u32;
    for word in words {
        let word = u32::from_le_bytes(*word).wrapping_mul(FACTOR);
        hash = hash.wrapping_mul(FACTOR) ^ (word ^ (word >> 24)).wrapping_mul(FACTOR);
    }
    if !tail.is_empty() {
        let word = tail.iter().rev().fold(0, |word, byte| (word << 8) | u32::from(*byte));
        hash = (hash ^ word).wrapping_mul(FACTOR);
    }
    hash = (hash ^ (hash >> 13)).wrapping_mul(FACTOR);
    hash ^ (hash >> 15)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected partitions come from librdkafka's partitioners `consistent` and `murmur2`.
    #[test]
    fn keys_get_the_same_partition_as_in_librdkafka() {
        for (key, expected) in [
            ("", [0, 681]),
            ("a", [907, 524]),
            ("performances/a", [550, 171]),
            ("performances/ab", [537, 640]),
            ("performances/abc", [100, 868]),
            ("performances/abcd", [239, 301]),
            ("김하늘", [396, 732]),
        ] {
            let choose = |partitioner: Partitioner| partitioner.choose_partition(key.as_bytes(), 1_000);
            assert_eq!([Partitioner::Crc32, Partitioner::Murmur2].map(choose), expected, "{key}");
        }
    }

    #[test]
    fn murmur2_gives_the_hashes_of_the_java_client() {
        assert_eq!(murmur2(b"foobar").cast_signed(), -790_332_482);
        assert_eq!(murmur2(b"abc").cast_signed(), 479_470_107);
    }
}
