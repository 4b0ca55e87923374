//! The dates of the programme as values of templates.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use earlybird_proto::v1::{self, sale_phase::Kind};
use minijinja::value::Object;
use minijinja::{Value, context};

use super::purchase::entrance::requires_sign_in;
use crate::catalogue::list_coming_phases;
use crate::programme::{ListedDate, SaleState};
use crate::values::{has_come, show, to_ms};
use crate::visit::Visit;

/// Computes its fields at their first use, because a page names only a few of a show's dates.
#[derive(Debug)]
struct DateValue {
    date: Arc<ListedDate>,
    requires_sign_in: bool,
    fields: OnceLock<Value>,
}

impl Object for DateValue {
    fn get_value(self: &Arc<Self>, key: &Value) -> Option<Value> {
        let field = self.fields.get_or_init(|| self.list_fields()).get_item(key).ok()?;
        (!field.is_undefined()).then_some(field)
    }

    fn is_true(self: &Arc<Self>) -> bool {
        true
    }
}

impl DateValue {
    fn list_fields(&self) -> Value {
        let (date, performance) = (&*self.date, &*self.date.event.performance);
        let (state, phase) = (date.state(), date.find_phase());
        // A buyer must enter the room before the sale opens to take part in its draw.
        let has_queue =
            state == SaleState::Coming && phase.is_some_and(|phase| !phase.waiting_room.is_empty());
        // The date's own page explains a sale in which not everybody can choose seats at once.
        let is_plain = (has_queue || matches!(state, SaleState::OnSale | SaleState::FewLeft))
            && !(date.is_presale() || date.ballot.is_some() || self.requires_sign_in);
        context! {
            event => date.event.show(),
            state => <&str>::from(state),
            page => date.link_to_page(),
            link => if is_plain { format!("/{}", performance.name) } else { date.link_to_page() },
            ballot => date.ballot.as_deref().map(|ballot| show("Ballot", ballot)),
            lowest_minor => date.lowest_price_minor(),
            free => date.free_seats(),
            has_queue,
            is_scarce => date.is_scarce(),
            is_over => phase.is_none(),
            is_paused => performance.pause.is_some(),
            is_presale => date.is_presale(),
            has_waitlist => list_coming_phases(performance).iter().any(|phase| phase.waitlist_open),
            opens_at => phase.filter(|phase| !has_come(phase.open_time)).and_then(|phase| to_ms(phase.open_time)),
            general_opens_at => find_general_opening(performance),
            release_at => to_ms(date.find_next_release()),
        }
    }
}

/// The value `date`.
pub(super) fn describe_date(visit: &Visit, date: &Arc<ListedDate>) -> Value {
    let requires_sign_in = requires_sign_in(visit, &date.event.performance);
    Value::from_object(DateValue { date: Arc::clone(date), requires_sign_in, fields: OnceLock::new() })
}

/// The value `run`, which sums up dates that are sorted by their start. None without a date.
pub(super) fn describe_run(visit: &Visit, dates: &[Arc<ListedDate>]) -> Option<Value> {
    // The date that is easiest to book stands for the state of the run.
    let leading = dates.iter().min_by_key(|date| match date.state() {
        SaleState::OnSale | SaleState::FewLeft => u8::from(date.is_presale() || date.ballot.is_some()),
        SaleState::Coming => 2,
        SaleState::Paused => 3,
        SaleState::SoldOut => 4,
        SaleState::Cancelled | SaleState::Closed => 5,
    })?;
    let cheapest = dates
        .iter()
        .min_by_key(|date| (date.free_seats() == Some(0), date.lowest_price_minor().unwrap_or(i64::MAX)))?;
    let last = dates.iter().rfind(|date| date.start.is_some()).unwrap_or(&dates[0]);
    let mut named = BTreeSet::new();
    let venues = dates.iter().map(|date| &date.event.venue).filter(|venue| named.insert(&venue.name));
    let (venues, addresses): (Vec<_>, Vec<_>) =
        venues.map(|venue| (venue.display_name.clone(), venue.address.clone())).unzip();
    Some(context! {
        count => dates.len(),
        first => describe_date(visit, &dates[0]),
        last => describe_date(visit, last),
        leading => describe_date(visit, leading),
        cheapest => describe_date(visit, cheapest),
        venues,
        addresses,
    })
}

/// When the general sale opens, unless it is open.
pub(super) fn find_general_opening(performance: &v1::Performance) -> Option<u64> {
    let general = list_coming_phases(performance).into_iter().find(|phase| phase.kind() == Kind::General)?;
    to_ms(general.open_time).filter(|_| !has_come(general.open_time))
}
