//! The number of an order or a refund is given once, even where a failover has lost the first one. A shop knows them by these numbers.

use std::collections::BTreeMap;

use earlybird_proto::v1;

use super::evidence::Evidence;
use crate::methods::Request;

pub(super) fn check_order_numbers(evidence: &Evidence<'_>) -> Vec<String> {
    let (mut beginnings, mut violations) = (BTreeMap::new(), Vec::new());
    let shows_order = |request: &Request| {
        matches!(request, Request::PayHold(_) | Request::RefundOrder(_) | Request::GetOrder(_))
    };
    let attempts = evidence.attempts().filter(|(call, _)| shows_order(&call.request));
    for order in attempts.filter_map(|(_, attempt)| attempt.reply::<v1::Order>()) {
        let refunds =
            order.refunds.iter().map(|refund| (format!("refund {}", refund.number), refund.create_time));
        for (name, began) in refunds.chain([(order.name.clone(), order.create_time)]) {
            let first = beginnings.entry(name.clone()).or_insert((began, order.hold.clone()));
            if *first != (began, order.hold.clone()) {
                violations
                    .push(format!("order numbers: {name} is of {}, and again of {}", first.1, order.hold));
            }
        }
    }
    violations
}
