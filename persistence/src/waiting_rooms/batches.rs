//! The stored form of a batch of a room's log. Its buyer ids are a postcard list of texts, in which an erased id is empty.

use crate::base::columns::{corrupt, unsigned};
use crate::base::error::{AppendError, StoreError, invalid};
use crate::base::ids::{BuyerId, RoomLogId, Sequence};
use crate::waiting_rooms::{ROOM_BATCH_BYTES_MAX, RoomBatch};

/// Sequence, epoch, buyer ids and body.
pub(crate) type RoomBatchColumns = (i64, i64, Vec<u8>, Vec<u8>);

fn encode_ids(ids: &[&str]) -> Vec<u8> {
    postcard::to_vec(ids).expect("a vector takes texts")
}

fn decode_ids(log: RoomLogId, (sequence, _, ids, _): &RoomBatchColumns) -> Result<Vec<&str>, StoreError> {
    match postcard::take_from_bytes(ids) {
        Ok((ids, [])) => Ok(ids),
        _ => {
            Err(corrupt("waiting_room_batch", format_args!("{sequence} of log {log} has damaged buyer ids")))
        }
    }
}

/// Checks a new batch, and returns its column of buyer ids.
pub(crate) fn encode_buyers(batch: &RoomBatch) -> Result<Vec<u8>, AppendError> {
    if batch.sequence == Sequence::NONE {
        return invalid("the batches of a room are numbered from 1".to_owned());
    }
    if batch.buyers.iter().flatten().any(|buyer| buyer.as_str().is_empty()) {
        return invalid(format!("batch {} of a room has an empty buyer id", batch.sequence));
    }
    let ids: Vec<&str> =
        batch.buyers.iter().map(|buyer| buyer.as_ref().map_or("", BuyerId::as_str)).collect();
    let bytes = ids.iter().map(|id| id.len() + 1).sum::<usize>() + batch.body.len();
    if bytes > ROOM_BATCH_BYTES_MAX {
        let what = format!("a batch of a room has {bytes} bytes, the most is {ROOM_BATCH_BYTES_MAX}");
        return Err(AppendError::TooLarge { what });
    }
    Ok(encode_ids(&ids))
}

pub(super) fn read_batch(log: RoomLogId, columns: RoomBatchColumns) -> Result<RoomBatch, StoreError> {
    let buyers =
        decode_ids(log, &columns)?.into_iter().map(|id| (!id.is_empty()).then(|| id.into())).collect();
    Ok(RoomBatch {
        sequence: Sequence(unsigned(columns.0, "waiting_room_batch")?),
        buyers,
        body: columns.3.into(),
    })
}

/// Reads the batches that follow `after`. A gap is an error, because it would shift the arrivals of all later buyers.
pub(crate) fn read_page(
    log: RoomLogId,
    after: Sequence,
    page: Vec<RoomBatchColumns>,
) -> Result<Vec<RoomBatch>, StoreError> {
    let mut expected = after;
    let read = |columns| {
        let batch = read_batch(log, columns)?;
        expected = expected.next();
        if batch.sequence != expected {
            return Err(corrupt("waiting_room_batch", format_args!("{expected} of log {log} is missing")));
        }
        Ok(batch)
    };
    page.into_iter().map(read).collect()
}

/// Whether `batch` repeats a stored one. A buyer may have been erased between the two attempts.
pub(crate) fn is_repeat(stored: &RoomBatch, batch: &RoomBatch) -> bool {
    stored.body == batch.body
        && stored.buyers.len() == batch.buyers.len()
        && stored.buyers.iter().zip(&batch.buyers).all(|(stored, sent)| stored.is_none() || stored == sent)
}

/// The column of buyer ids without this buyer. `None` if the batch does not name the buyer.
pub(crate) fn blank_buyer(
    log: RoomLogId,
    columns: &RoomBatchColumns,
    buyer: &BuyerId,
) -> Result<Option<Vec<u8>>, StoreError> {
    let mut ids = decode_ids(log, columns)?;
    let mut is_named = false;
    for id in ids.iter_mut().filter(|id| **id == buyer.as_str()) {
        (*id, is_named) = ("", true);
    }
    Ok(is_named.then(|| encode_ids(&ids)))
}
