//! `find`.

use earlybird_proto::v1::{GetOrderRequest, ListOrdersRequest, Order};

use super::pages::read_first;
use crate::cli::RowLimit;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names;
use crate::output::{Listing, Output};
use crate::rows::OrderRow;

/// The limit of `ListOrdersRequest.text`. A buyer id may be longer.
const TEXT_CHARS_MAX: usize = 200;

/// Finds an order by its name, or the orders of a buyer id. If that id has none, the text is searched for.
///
/// JSON has the results of a search only with `search`, because a script would take them for the orders of that buyer.
pub(crate) async fn find(
    on: &Node,
    output: Output,
    what: &str,
    search: bool,
    rows: RowLimit,
) -> Result<(), Failure> {
    let all =
        ListOrdersRequest { parent: "performances/-".to_owned(), with_names: true, ..Default::default() };
    let of_buyer = ListOrdersRequest { buyer_id: what.to_owned(), ..all.clone() };
    let mut orders = match names::order(what) {
        Some(name) => find_order_or_buyer(on, name, of_buyer, rows).await?,
        None => read_first(on, rows, of_buyer).await?,
    };
    if orders.is_empty() && (search || output == Output::Table) && what.chars().count() <= TEXT_CHARS_MAX {
        orders = read_first(on, rows, ListOrdersRequest { text: what.to_owned(), ..all }).await?;
        if !orders.is_empty() {
            eprintln!("No order has the buyer id {what:?}. These orders contain the text.");
        }
    }
    output.print(&Listing::<OrderRow>::of(orders, "no orders"))
}

/// A buyer id such as `shop/7` looks like the name of an order.
async fn find_order_or_buyer(
    on: &Node,
    name: String,
    of_buyer: ListOrdersRequest,
    rows: RowLimit,
) -> Result<Vec<Order>, Failure> {
    match on.call(GetOrderRequest { name, with_actions: false }).await.map_err(Failure::from) {
        Err(missing @ Failure::NotFound(..)) => {
            let orders = read_first(on, rows, of_buyer).await?;
            if orders.is_empty() { Err(missing) } else { Ok(orders) }
        }
        reply => Ok(vec![reply?]),
    }
}
