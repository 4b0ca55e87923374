//! Asks the node which holds and orders a visitor may see. The shop has no rule of its own for that.

use earlybird_proto::v1;
use tonic::Code;

use crate::catalogue::{Event, performance_of};
use crate::node::{Outcome, ShopError};
use crate::visit::Visit;

/// The shop's reason for a visitor who may see an order, but not change it or move its money.
pub(crate) const PAYER_ONLY: &str = "PAYER_ONLY";

/// An order that the node has opened for the visitor.
#[derive(derive_more::Deref)]
pub(crate) struct OpenedOrder {
    #[deref]
    order: v1::Order,
    pub(crate) contact: v1::OrderContact,
    pub(crate) may_refund: bool,
    pub(crate) may_change: bool,
    pub(crate) may_correct: bool,
    /// For the recipient of a gift.
    pub(crate) prices_hidden: bool,
    /// The buyer id for pages: see [`Visit::choose_alias`].
    pub(crate) alias: String,
}

impl OpenedOrder {
    /// Also reads the event. An order of which the visitor has only received tickets is not found.
    pub(crate) async fn load(visit: &Visit, access: v1::OrderAccess) -> Outcome<(Self, Event)> {
        let v1::OrderAccess { order, contact, may_refund, may_change, may_correct, prices_hidden, .. } =
            access;
        let order = order.ok_or_else(ShopError::not_found)?;
        visit.shop.bank.iter().for_each(|bank| bank.watch(&order));
        let event = visit.shop.catalogue.read_event(performance_of(&order.name)).await?;
        let alias = visit.choose_alias(&order.buyer_id).to_owned();
        Ok((
            Self {
                order,
                contact: contact.unwrap_or_default(),
                may_refund,
                may_change,
                may_correct,
                prices_hidden,
                alias,
            },
            event,
        ))
    }

    pub(crate) fn into_order(self) -> v1::Order {
        self.order
    }
}

/// The order in the path, or the latest order of the hold in the path.
pub(crate) async fn open_order(visit: &Visit) -> Outcome<v1::OrderAccess> {
    visit
        .shop
        .node
        .call(v1::OpenOrderRequest { name: visit.name().into(), visitor: visit.describe_visitor() })
        .await
}

pub(crate) async fn read_order(visit: &Visit) -> Outcome<(OpenedOrder, Event)> {
    OpenedOrder::load(visit, open_order(visit).await?).await
}

/// For a page that moves the order's money.
pub(crate) async fn read_order_as_payer(visit: &Visit) -> Outcome<(OpenedOrder, Event)> {
    let (order, event) = read_order(visit).await?;
    if order.may_refund { Ok((order, event)) } else { Err(ShopError::refused(PAYER_ONLY)) }
}

/// For a page that exchanges or transfers tickets.
pub(crate) async fn read_order_to_change(visit: &Visit) -> Outcome<(OpenedOrder, Event)> {
    let (order, event) = read_order(visit).await?;
    if order.may_change { Ok((order, event)) } else { Err(ShopError::refused(PAYER_ONLY)) }
}

pub(crate) async fn find_order_of_hold(visit: &Visit) -> Outcome<Option<v1::Order>> {
    match open_order(visit).await {
        Err(error) if error.code == Code::NotFound => Ok(None),
        access => Ok(access?.order),
    }
}

pub(crate) async fn list_orders(visit: &Visit) -> Outcome<v1::ListVisitorOrdersResponse> {
    visit.shop.node.call(v1::ListVisitorOrdersRequest { visitor: visit.describe_visitor() }).await
}
