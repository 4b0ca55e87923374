//! Finds the rows of journals that name a buyer.

use crate::base::columns::{corrupt, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, PerformanceId, Sequence};
use crate::erasures::{NamingRow, NamingRows};
use crate::journal::names::read_names;
use crate::journal::rows::entries_in;

/// A row of a journal, with the names beside it or its body if the buyer may be among them, and the number of its entries if it is shared.
pub(crate) type NamingColumns = (String, i64, Option<Vec<u8>>, Option<Vec<u8>>, Option<i64>);

/// A name as it is written in an entry, and in what is beside the journal.
pub(crate) fn written_name(buyer: &BuyerId) -> Vec<u8> {
    postcard::to_vec(buyer.as_str()).expect("a vector takes a text")
}

pub(crate) fn naming_rows(buyer: &BuyerId, page: Vec<NamingColumns>) -> Result<NamingRows, StoreError> {
    let (mut rows, mut last) = (Vec::new(), None);
    for (performance, first, names, body, count) in page {
        let first = Sequence(unsigned(first, &performance)?);
        let damaged = || corrupt(&performance, format_args!("has damaged names in the row of entry {first}"));
        let is_beside = match &names {
            Some(kept) => read_names(kept).ok_or_else(damaged)?.0.contains(&buyer.as_str()),
            None => false,
        };
        let count = count.map(|count| unsigned(count, &performance)).transpose()?;
        let entries = body.map(|body| entries_in(body, count).ok_or_else(damaged)).transpose()?;
        let performance = PerformanceId::from(performance);
        last = Some((performance.clone(), first));
        if is_beside || entries.is_some() {
            rows.push(NamingRow { performance, first, entries });
        }
    }
    Ok(NamingRows { rows, last })
}
