//! `kafka`: writes changes to a topic.
//!
//! ```text
//!  stream of changes ──message by message──► topic ──all replicas have it──► file with the cursor ──► next message
//! ```
//!
//! After a crash the last message may be written again, with the ids that its changes have.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;
use std::time::Duration;

use earlybird_proto::reflection::write_change_json;
use earlybird_proto::v1::{Change, ReadChangesRequest, ReadChangesResponse};
use earlybird_text::file::read_text_file;
use prost_reflect::prost::Message as _;

use super::changes::read_changes;
use crate::cli::{ChangeChoice, KafkaTarget};
use crate::connect::Node;
use crate::failure::Failure;
use crate::kafka::{KafkaError, Producer, Record};

/// The pause before a message is written again.
const PAUSE: Duration = Duration::from_secs(1);
/// More than a node accepts in a request.
const CURSOR_BYTES_MAX: u64 = 64 << 20;

/// Writes what happens, for as long as the program runs.
pub(crate) async fn kafka(on: &Node, choice: ChangeChoice, target: KafkaTarget) -> Result<(), Failure> {
    let ChangeChoice { performances, types } = choice;
    let KafkaTarget { brokers, topic, cursor_file, partitioner, access } = target;
    let mut producer = Producer::new(brokers, topic, partitioner, access.read()?);
    let file_failure = |error: io::Error| Failure::usage(format!("{}: {error}", cursor_file.display()));
    let cursor = match read_text_file(&cursor_file, CURSOR_BYTES_MAX) {
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        cursor => cursor.map_err(file_failure)?,
    };
    // Nothing is written before it is clear that its cursor can be kept.
    save_cursor(&cursor_file, &cursor).map_err(file_failure)?;
    // A wrong password or topic is reported at the start, even if there is no change to write.
    send_with_retries(&mut producer, &[]).await?;
    let write = async |message: &ReadChangesResponse| {
        let records = message.changes.iter().map(|change| write_record(change));
        let records: Vec<Record> = records.collect::<Result<_, _>>()?;
        send_with_retries(&mut producer, &records).await?;
        save_cursor(&cursor_file, &message.cursor).map_err(file_failure)
    };
    read_changes(on, ReadChangesRequest { cursor, types, performances, follow: true }, write).await
}

/// Retries until the records are written or an error is permanent.
async fn send_with_retries(producer: &mut Producer, records: &[Record]) -> Result<(), Failure> {
    loop {
        match producer.send(records).await {
            Ok(()) => return Ok(()),
            Err(KafkaError::Permanent(cause)) => return Err(Failure::Failed(cause)),
            Err(KafkaError::Transient(cause)) => {
                eprintln!("earlybirdctl: {}; trying again", Failure::Failed(cause))
            }
        }
        tokio::time::sleep(PAUSE).await;
    }
}

fn write_record(change: &[u8]) -> Result<Record, Failure> {
    let value = write_change_json(change).map_err(Failure::failed)?.to_string().into_bytes();
    let Change { performance, buyer_id, .. } = Change::decode(change).map_err(Failure::failed)?;
    // What happens to a member and their coupons stays in its order as well.
    let key = if performance.is_empty() { buyer_id } else { performance };
    Ok(Record { key, value })
}

/// Replaces the file as a whole, so that a crash leaves it as it was, or as it is to be.
fn save_cursor(file: &Path, cursor: &str) -> io::Result<()> {
    let next = file.with_extension("next");
    let mut written = File::create(&next)?;
    written.write_all(cursor.as_bytes())?;
    written.sync_all()?;
    fs::rename(next, file)
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::change::Type;

    use super::*;

    #[test]
    fn a_change_has_its_performance_as_key() {
        let change =
            Change { r#type: Type::Paid.into(), performance: "performances/a".into(), ..Default::default() };
        let record = write_record(&change.encode_to_vec()).expect("a record");
        assert_eq!(record.key, "performances/a");
        let value: serde_json::Value = serde_json::from_slice(&record.value).expect("JSON");
        assert_eq!((&value["type"], value.get("cursor")), (&"PAID".into(), None));

        let change = Change { buyer_id: "ann".into(), ..Change::default() };
        assert_eq!(write_record(&change.encode_to_vec()).expect("a record").key, "ann");
    }

    #[test]
    fn a_cursor_is_replaced_as_a_whole() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("cursor");
        for cursor in ["", "here", "there"] {
            save_cursor(&file, cursor).expect("a file");
            assert_eq!(fs::read_to_string(&file).expect("a file"), cursor);
        }
        assert_eq!(fs::read_dir(folder.path()).expect("a folder").count(), 1);
    }
}
