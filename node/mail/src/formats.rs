//! Times, amounts and seats as each language writes them. The templates of `[formats]` get the parts.

use earlybird_templates::{fill_in, split_money, split_time, to_zoned_datetime};

use minijinja::{Environment, Error, State, Value, context};

pub(crate) fn add_filters(templates: &mut Environment<'static>) {
    let read = |state: &State<'_, '_>, field: &str| {
        let value = ["performance", "seller"]
            .into_iter()
            .find_map(|owner| state.lookup(owner)?.get_attr(field).ok().filter(Value::is_true));
        value.as_ref().and_then(Value::as_str).unwrap_or_default().to_owned()
    };
    templates.add_filter("time", move |state: &State<'_, '_>, at_ms: Option<u64>| {
        write_time(state.env(), at_ms, &read(state, "time_zone"))
    });
    templates.add_filter("money", move |state: &State<'_, '_>, minor: i64| {
        write_money(state.env(), minor, &read(state, "currency"))
    });
    templates
        .add_filter("seat", |state: &State<'_, '_>, seat: Value| fill_in(state.env(), "formats.seat", seat));
}

/// In UTC if the venue has no time zone.
pub(crate) fn write_time(
    templates: &Environment<'_>,
    at_ms: Option<u64>,
    time_zone: &str,
) -> Result<String, Error> {
    let Some(at_ms) = at_ms else { return fill_in(templates, "formats.no_time", context! {}) };
    fill_in(templates, "formats.time", split_time(&to_zoned_datetime(at_ms, time_zone)))
}

pub(crate) fn write_money(templates: &Environment<'_>, minor: i64, currency: &str) -> Result<String, Error> {
    fill_in(templates, "formats.money", split_money(minor, currency))
}
