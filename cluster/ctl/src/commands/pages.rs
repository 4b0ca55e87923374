//! Reads a list of the API page by page.

use crate::cli::RowLimit;
use crate::failure::Failure;

const PAGE_SIZE_MAX: usize = 1_000;

/// The items of a page, and the token of the next page.
type Page<T> = Result<(Vec<T>, String), Failure>;

/// Reads a whole list. `read_page` takes a page size and a page token.
pub(super) async fn read_all<T>(
    read_page: impl AsyncFnMut(i32, String) -> Page<T>,
) -> Result<Vec<T>, Failure> {
    read_up_to(usize::MAX, read_page).await
}

/// Reads the start of a list, and says on the error stream if the list is longer.
pub(super) async fn read_first<T>(
    rows: RowLimit,
    read_page: impl AsyncFnMut(i32, String) -> Page<T>,
) -> Result<Vec<T>, Failure> {
    let limit = rows.limit as usize;
    let mut items = read_up_to(limit.saturating_add(1), read_page).await?;
    if items.len() > limit {
        items.truncate(limit);
        eprintln!("Only the first {limit} are listed; --limit lists more.");
    }
    Ok(items)
}

pub(super) async fn read_up_to<T>(
    count: usize,
    mut read_page: impl AsyncFnMut(i32, String) -> Page<T>,
) -> Result<Vec<T>, Failure> {
    let (mut items, mut token) = (Vec::new(), String::new());
    loop {
        let size = i32::try_from(PAGE_SIZE_MAX.min(count - items.len())).unwrap_or_default();
        let (page, next) = read_page(size, token).await?;
        items.extend(page);
        if next.is_empty() || items.len() >= count {
            return Ok(items);
        }
        token = next;
    }
}
