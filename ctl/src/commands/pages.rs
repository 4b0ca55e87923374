//! Reads a list of the API page by page.

use std::io::{IsTerminal as _, stdout};

use earlybird_proto::methods::PagedRpc;

use crate::cli::RowLimit;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::Output;

const PAGE_SIZE_MAX: i32 = 1_000;
const TERMINAL_ROWS: usize = 50;

pub(super) async fn read_all<R: PagedRpc>(on: &Node, request: R) -> Result<Vec<R::Item>, Failure> {
    read_up_to(on, usize::MAX, request).await
}

/// Reads a list that may be too long to keep.
pub(super) async fn visit_all<R: PagedRpc>(
    on: &Node,
    mut request: R,
    mut visit: impl FnMut(R::Item),
) -> Result<(), Failure> {
    *request.page_size_mut() = PAGE_SIZE_MAX;
    loop {
        let (page, next) = R::split_page(on.call_patiently(request.clone()).await?);
        page.into_iter().for_each(&mut visit);
        if next.is_empty() {
            return Ok(());
        }
        *request.page_token_mut() = next;
    }
}

/// Reads a whole list, unless the user has set a limit or looks at a table in a terminal. Says on the error stream if
/// the list is longer than that.
pub(super) async fn read_first<R: PagedRpc>(
    on: &Node,
    rows: RowLimit,
    request: R,
) -> Result<Vec<R::Item>, Failure> {
    let limit = match rows.limit {
        Some(limit) => limit as usize,
        None if rows.output == Output::Table && stdout().is_terminal() => TERMINAL_ROWS,
        None => usize::MAX,
    };
    let mut items = read_up_to(on, limit.saturating_add(1), request).await?;
    if items.len() > limit {
        items.truncate(limit);
        eprintln!("Only the first {limit} are listed; --limit lists more.");
    }
    Ok(items)
}

/// A `page_size` in the request replaces `PAGE_SIZE_MAX`.
async fn read_up_to<R: PagedRpc>(on: &Node, count: usize, mut request: R) -> Result<Vec<R::Item>, Failure> {
    let size_max = Some(*request.page_size_mut()).filter(|size| *size > 0).unwrap_or(PAGE_SIZE_MAX);
    let mut items = Vec::new();
    loop {
        *request.page_size_mut() = i32::try_from(count - items.len()).unwrap_or(i32::MAX).min(size_max);
        let (page, next) = R::split_page(on.call(request.clone()).await?);
        items.extend(page);
        if next.is_empty() || items.len() >= count {
            return Ok(items);
        }
        *request.page_token_mut() = next;
    }
}
