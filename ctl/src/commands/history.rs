//! `history`.

use earlybird_proto::v1::{ListHistoryRequest, Seat};

use super::catalog::read_performance;
use super::seats::{explain_no_seat, read_seats};
use crate::cli::HistorySubject;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names;
use crate::output::Output;
use crate::rows::{HistoryRow, label_seats};

/// The most that a page may have.
const PAGE_SIZE: i32 = 1_000;

/// The order or the performance that is asked about.
///
/// # Errors
/// More or less is given than it needs.
pub(crate) fn read_parent(what: &str, subject: &HistorySubject) -> Result<String, Failure> {
    let is_more = subject.buyer.is_some() || subject.seat.is_some();
    match names::order(what) {
        Some(_) if is_more => {
            Err(Failure::usage(format!("{what} is an order: leave out --seat and --buyer")))
        }
        Some(order) => Ok(order),
        None if is_more => names::performance(what).map_err(Failure::usage),
        None => Err(Failure::usage("name an order, or a performance with --seat or --buyer")),
    }
}

/// Shows what has happened to an order, or to a seat or a buyer of a performance.
pub(crate) async fn history(
    on: &Node,
    output: Output,
    what: &str,
    subject: &HistorySubject,
) -> Result<(), Failure> {
    let (parent, buyer_id) = (read_parent(what, subject)?, subject.buyer.clone().unwrap_or_default());
    let performance = read_performance(on, names::performance_of_order(&parent)).await?;
    let seats = read_seats(on, performance.venue).await?;
    let mut request = ListHistoryRequest { parent, buyer_id, page_size: PAGE_SIZE, ..Default::default() };
    if subject.seat.is_some() {
        request.seat = Some(find_seat(what, &seats, subject)?);
    }
    let mut changes = Vec::new();
    loop {
        let page = on.call_patiently(request.clone()).await?;
        changes.extend(page.changes);
        if page.next_page_token.is_empty() {
            return output.print(&HistoryRow::list(changes, &seats, performance.cancellation.as_ref()));
        }
        request.page_token = page.next_page_token;
    }
}

/// The number of the seat that is asked about.
fn find_seat(performance: &str, seats: &[Seat], subject: &HistorySubject) -> Result<u32, Failure> {
    let choice = subject.seats();
    let found: Vec<Seat> = seats.iter().filter(|seat| choice.includes(seat)).cloned().collect();
    match &found[..] {
        [seat] => Ok(seat.seat),
        [] => Err(explain_no_seat(performance, seats, &choice)),
        several => {
            let labels = label_seats(several).join("; ");
            Err(Failure::failed(format!("--zone is needed, since several seats match: {labels}")))
        }
    }
}
