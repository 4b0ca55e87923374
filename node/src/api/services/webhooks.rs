//! The `Webhooks` service.

use earlybird_core::changes::{ChangePlace, ChangesError, change_id, parse_change_id};
use earlybird_core::deliveries::{DeliveryError, Receiver, TRIES_MAX};
use earlybird_core::runtime::time::from_store;
use earlybird_engine::Millis;
use earlybird_persistence::{
    DeliveryRow, DeliveryState, PerformanceId, ReceiverId, Sequence, StoreError, UnixMillis,
};
use earlybird_proto::v1;
use earlybird_proto::v1::change::Type;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::time::{parse_span, wire_time};
use crate::api::wire::{names, validate};

const DELIVERIES: Listing = Listing { name: "deliveries", size_default: 50, size_max: 1_000 };
const PREVIOUS_SECRET_TTL_MAX: Millis = Millis(30 * 24 * 60 * 60 * 1_000);

impl From<DeliveryError> for Problem {
    fn from(error: DeliveryError) -> Self {
        match error {
            DeliveryError::NotFound => Self::new(Reason::ReceiverNotFound, error.to_string()),
            DeliveryError::Field(field, what) => {
                Self::new(Reason::InvalidField, "").with_field(format!("receiver.{field}"), what)
            }
            DeliveryError::TooMany => Self::limit_reached("receivers", error.to_string()),
            DeliveryError::Change(what) => Self::invalid_field("change", what),
            DeliveryError::Busy => {
                Self::overloaded("the receiver is being changed concurrently; retry later")
            }
            DeliveryError::Changes(error) => error.into(),
            DeliveryError::Store(error) => error.into(),
        }
    }
}

/// What a receiver is, without its secret.
fn wire_receiver(id: &ReceiverId, receiver: &Receiver) -> v1::Receiver {
    v1::Receiver {
        name: names::of_receiver(id),
        url: receiver.url.clone(),
        types: receiver.types.clone(),
        tries_max: receiver.tries_max,
        secret: String::new(),
        disabled_reason: receiver.disabled_reason.clone().unwrap_or_default(),
        create_time: Some(wire_time(from_store(UnixMillis(receiver.created_at_ms)))),
        previous_secret_expire_time: receiver.previous_secret.as_ref().map(|it| wire_time(it.expires_at)),
    }
}

fn wire_delivery(row: &DeliveryRow, sent: Option<v1::Change>) -> v1::Delivery {
    let state = match row.state {
        DeliveryState::Delivered => v1::delivery::State::Delivered,
        DeliveryState::Failed => v1::delivery::State::Failed,
        DeliveryState::Skipped => v1::delivery::State::Skipped,
    };
    v1::Delivery {
        change: change_id(&row.performance, (row.sequence.0, row.part)),
        state: state.into(),
        tries: row.tries,
        answer: row.answer.to_string(),
        try_time: Some(wire_time(from_store(row.tried_at))),
        sent,
    }
}

fn read_id(field: &'static str, name: &str) -> Result<ReceiverId, Problem> {
    names::receiver(field, name).map(ReceiverId::from)
}

fn read_change(id: &str) -> Result<(PerformanceId, ChangePlace), Problem> {
    parse_change_id(id).ok_or_else(|| Problem::invalid_field("change", "must be the id of a change"))
}

/// The last delivery of a page, as far as it says where the next one begins.
fn read_last(text: &str) -> Option<DeliveryRow> {
    let mut parts = text.split(' ');
    let tried_at = UnixMillis(parts.next()?.parse().ok()?);
    let performance = parts.next()?.into();
    let (sequence, part) = (Sequence(parts.next()?.parse().ok()?), parts.next()?.parse().ok()?);
    let (state, tries, answer) = (DeliveryState::Failed, 0, "".into());
    Some(DeliveryRow { performance, sequence, part, state, tries, answer, tried_at })
}

impl Api {
    pub(super) async fn put_receiver(
        &self,
        caller: &Caller,
        request: v1::PutReceiverRequest,
    ) -> Result<v1::Receiver, Problem> {
        self.require_unrevoked(caller).await?;
        if caller.expires_at().is_some() {
            let message =
                "a receiver never expires, so it needs a key or an account that does not expire either";
            return Err(Problem::new(Reason::PermissionDenied, message));
        }
        let wanted = request.receiver.unwrap_or_default();
        let id = read_id("receiver.name", &wanted.name)?;
        let is_type = |kind: &i32| Type::try_from(*kind).is_ok_and(|kind| kind != Type::Unspecified);
        if let Some(unknown) = wanted.types.iter().find(|&kind| !is_type(kind)) {
            return Err(Problem::invalid_field("receiver.types", format!("{unknown} is not a change type")));
        }
        let mut types = wanted.types;
        types.sort_unstable();
        types.dedup();
        let tries_max = if wanted.tries_max == 0 { TRIES_MAX } else { wanted.tries_max.min(TRIES_MAX) };
        let (url, secret) = (wanted.url, wanted.secret);
        let receiver = Receiver {
            url,
            types,
            tries_max,
            secret,
            disabled_reason: None,
            created_at_ms: 0,
            previous_secret: None,
            put_by: caller.subject().unwrap_or_default().to_owned(),
        };
        let parse_ttl =
            |ttl| parse_span(&ttl, Millis(0), PREVIOUS_SECRET_TTL_MAX, "from 0 seconds to 30 days");
        let ttl = request.previous_secret_ttl.map(parse_ttl).transpose();
        let ttl = ttl.map_err(|what| Problem::invalid_field("previous_secret_ttl", what))?;
        let receiver = self.node.deliveries.put_receiver(&id, &receiver, ttl).await?;
        Ok(v1::Receiver { secret: receiver.secret.clone(), ..wire_receiver(&id, &receiver) })
    }

    pub(super) async fn list_receivers(
        &self,
        _: &Caller,
        _: v1::ListReceiversRequest,
    ) -> Result<v1::ListReceiversResponse, Problem> {
        let receivers = self.node.deliveries.receivers().await?;
        let receivers = receivers.iter().map(|(id, receiver)| wire_receiver(id, receiver)).collect();
        Ok(v1::ListReceiversResponse { receivers })
    }

    pub(super) async fn disable_receiver(
        &self,
        _: &Caller,
        request: v1::DisableReceiverRequest,
    ) -> Result<v1::Receiver, Problem> {
        let v1::DisableReceiverRequest { name, reason } = request;
        let id = read_id("name", &name)?;
        validate::reason(&reason)?;
        let reason = if reason.is_empty() { "by an administrator" } else { reason.as_str() };
        let receiver = self.node.deliveries.disable_receiver(&id, reason).await?;
        Ok(wire_receiver(&id, &receiver))
    }

    pub(super) async fn test_receiver(
        &self,
        _: &Caller,
        request: v1::TestReceiverRequest,
    ) -> Result<v1::TestReceiverResponse, Problem> {
        let id = read_id("name", &request.name)?;
        let answer = self.node.deliveries.test_receiver(&id).await?;
        let accepted = answer.is_accepted();
        Ok(v1::TestReceiverResponse { accepted, answer: answer.text })
    }

    pub(super) async fn list_deliveries(
        &self,
        _: &Caller,
        request: v1::ListDeliveriesRequest,
    ) -> Result<v1::ListDeliveriesResponse, Problem> {
        let id = read_id("parent", &request.parent)?;
        let state = match request.state() {
            v1::delivery::State::Delivered => DeliveryState::Delivered,
            v1::delivery::State::Failed => DeliveryState::Failed,
            v1::delivery::State::Skipped => DeliveryState::Skipped,
            v1::delivery::State::Unspecified => return Err(Problem::invalid_field("state", "required")),
        };
        let of = format!("{id} {state:?}");
        let (size, last) = DELIVERIES.check_page(&of, request.page_size, &request.page_token)?;
        // `check_page` has verified the token, so its content was written below.
        let after = last.as_deref().and_then(read_last);
        let mut rows = self.node.store.list_deliveries(&id, state, after.as_ref(), size + 1).await?;
        let last =
            |row: &DeliveryRow| format!("{} {} {} {}", row.tried_at, row.performance, row.sequence, row.part);
        let next_page_token = DELIVERIES.cut_page(&of, &mut rows, size, last);
        let mut deliveries = Vec::with_capacity(rows.len());
        for row in &rows {
            let sent = match self.node.changes.read_change(&row.performance, (row.sequence.0, row.part)).await
            {
                Err(ChangesError::Damaged(_) | ChangesError::Store(StoreError::Corrupt { .. })) => None,
                read => read?,
            };
            deliveries.push(wire_delivery(row, sent));
        }
        Ok(v1::ListDeliveriesResponse { deliveries, next_page_token })
    }

    pub(super) async fn skip_delivery(
        &self,
        _: &Caller,
        request: v1::SkipDeliveryRequest,
    ) -> Result<v1::SkipDeliveryResponse, Problem> {
        let v1::SkipDeliveryRequest { name, change } = request;
        let (id, (performance, place)) = (read_id("name", &name)?, read_change(&change)?);
        self.node.deliveries.skip(&id, &performance, place).await?;
        Ok(v1::SkipDeliveryResponse {})
    }

    pub(super) async fn replay_delivery(
        &self,
        _: &Caller,
        request: v1::ReplayDeliveryRequest,
    ) -> Result<v1::ReplayDeliveryResponse, Problem> {
        let v1::ReplayDeliveryRequest { name, change } = request;
        let (id, (performance, place)) = (read_id("name", &name)?, read_change(&change)?);
        self.node.deliveries.replay(&id, &performance, place).await?;
        Ok(v1::ReplayDeliveryResponse {})
    }
}
