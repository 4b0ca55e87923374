//! `differences`: payments about which the orders and the provider's books differ.

use std::collections::HashMap;

use earlybird_proto::v1::{
    CloseDifferenceRequest, GetPerformanceRequest, ListDifferencesRequest, PaymentDifference,
};

use crate::connect::Node;
use crate::failure::Failure;
use crate::output::Output;
use crate::rows::Differences;

/// The most that a page may have.
const PAGE_SIZE: i32 = 1_000;

pub(crate) async fn list(on: &Node, output: Output, show_closed: bool) -> Result<(), Failure> {
    let mut request = ListDifferencesRequest { show_closed, page_size: PAGE_SIZE, page_token: String::new() };
    let mut differences = Vec::new();
    loop {
        let page = on.payments().list_differences(on.quick(request.clone())).await?.into_inner();
        differences.extend(page.differences);
        if page.next_page_token.is_empty() {
            return print_differences(on, output, differences).await;
        }
        request.page_token = page.next_page_token;
    }
}

/// `differences close`.
pub(crate) async fn close(
    on: &Node,
    output: Output,
    payment_key: String,
    reason: String,
) -> Result<(), Failure> {
    let request = CloseDifferenceRequest { payment_key, reason };
    let closed = on.payments().close_difference(on.quick(request)).await?.into_inner();
    print_differences(on, output, vec![closed]).await
}

/// A difference does not name its currency, so a table takes that of the order's performance.
async fn print_differences(
    on: &Node,
    output: Output,
    differences: Vec<PaymentDifference>,
) -> Result<(), Failure> {
    let (mut rows, mut currencies) = (Vec::new(), HashMap::<String, Option<String>>::new());
    for difference in differences {
        let name = difference.order.split("/orders/").next().unwrap_or_default().to_owned();
        if output == Output::Table && !name.is_empty() && !currencies.contains_key(&name) {
            let found =
                on.catalog().get_performance(on.quick(GetPerformanceRequest { name: name.clone() })).await;
            currencies.insert(name.clone(), found.ok().map(|found| found.into_inner().currency_code));
        }
        rows.push((difference, currencies.get(&name).cloned().flatten()));
    }
    output.print(&rows.into_iter().collect::<Differences>())
}
