//! The orders whose mailed links this browser has followed. The node cannot find an order by its link, so a cookie
//! keeps their names for "My tickets".

use data_encoding::BASE64URL_NOPAD;
use earlybird_proto::v1;
use minijinja::{Value, context};

use crate::catalogue::performance_of;
use crate::cookies::YEAR_S;
use crate::node::Outcome;
use crate::visit::Visit;

const COOKIE: &str = "linked";
/// Each costs the list a call.
const KEPT_MAX: usize = 5;

fn read_names(visit: &Visit) -> Vec<String> {
    let bytes =
        BASE64URL_NOPAD.decode(visit.cookies.get(COOKIE).unwrap_or_default().as_bytes()).unwrap_or_default();
    String::from_utf8_lossy(&bytes).split_whitespace().take(KEPT_MAX).map(str::to_owned).collect()
}

/// Call it once the node has opened the order in the path.
pub(super) fn remember_linked_order(visit: &Visit) {
    if visit.form.find("secret").is_some() {
        let others = read_names(visit).into_iter().filter(|name| name != visit.name());
        let names = Vec::from_iter([visit.name().to_owned()].into_iter().chain(others).take(KEPT_MAX));
        visit.cookies.set(COOKIE, &BASE64URL_NOPAD.encode(names.join(" ").as_bytes()), YEAR_S);
    }
}

/// Those that the links still open, and that are not `listed` anyway. A person who is signed in sees only their own.
pub(super) async fn list_linked_orders(visit: &Visit, listed: &[String]) -> Outcome<Vec<Value>> {
    let mut rows = Vec::new();
    for name in read_names(visit).into_iter().filter(|name| visit.account.is_none() && !listed.contains(name))
    {
        let request = v1::OpenOrderRequest { name: name.clone(), visitor: visit.describe_visitor() };
        if visit.shop.node.ask(request).await?.is_ok() {
            let event = visit.shop.catalogue.read_event(performance_of(&name)).await?;
            rows.push(context! { event => event.show(), order => name });
        }
    }
    Ok(rows)
}
