//! `differences`: payments about which the orders and the provider's books differ.

use std::collections::HashMap;

use earlybird_proto::v1::{
    CloseDifferenceRequest, GetPerformanceRequest, ListDifferencesRequest, PaymentDifference,
};

use super::pages::read_all;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::Output;
use crate::rows::Differences;

pub(crate) async fn list(on: &Node, output: Output, show_closed: bool) -> Result<(), Failure> {
    let differences = read_all(on, ListDifferencesRequest { show_closed, ..Default::default() }).await?;
    print_differences(on, output, differences).await
}

/// `differences close`.
pub(crate) async fn close(
    on: &Node,
    output: Output,
    payment_key: String,
    reason: String,
) -> Result<(), Failure> {
    let request = CloseDifferenceRequest { payment_key, reason };
    let closed = on.call(request).await?;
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
            let found = on.call(GetPerformanceRequest { name: name.clone() }).await;
            currencies.insert(name.clone(), found.ok().map(|found| found.currency_code));
        }
        rows.push((difference, currencies.get(&name).cloned().flatten()));
    }
    output.print(&rows.into_iter().collect::<Differences>())
}
