//! The functions and filters of the shop's templates.

use earlybird_templates::{fill_in, group_digits, split_money, split_time, to_zoned_datetime};
use earlybird_text::banks::{BANKS, find_bank};
use earlybird_text::money::format_amount;
use minijinja::value::{Kwargs, Serde};
use minijinja::{AutoEscape, Environment, Error, Output, State, Value, context};

pub(crate) fn add_filters(templates: &mut Environment<'static>) {
    templates.set_formatter(write_value);
    templates.add_function("t", translate);
    templates.add_filter("time", write_time);
    templates.add_filter("money", write_money);
    templates.add_filter("amount", |minor: i64, event: Value| {
        format_amount(minor, &read_text(&event, "currency_code"))
    });
    templates.add_filter("number", |state: &State<'_, '_>, count: i64| {
        fill_in(state.env(), "formats.number", context! { number => group_digits(count.to_string()) })
    });
    templates.add_filter("percent", |basis_points: u32| format!("{}%", f64::from(basis_points) / 100.0));
    templates.add_filter("explain", |state: &State<'_, '_>, reason: &str| explain(state.env(), reason));
    templates.add_filter("ticket_type", |state: &State<'_, '_>, name: &str| {
        let key = if name.is_empty() { "standard" } else { name };
        fill_in(state.env(), &format!("types.{key}"), context! {}).unwrap_or_else(|_| name.to_owned())
    });
    templates.add_filter("bank", |state: &State<'_, '_>, code: &str| {
        fill_in(state.env(), "formats.bank", context! { code, bank => Serde(find_bank(code)) })
    });
    templates.add_function("bank_codes", || Vec::from_iter(BANKS.iter().map(|bank| bank.code.clone())));
    templates.add_function("uuid", || uuid::Uuid::new_v4().to_string());
}

/// A failure in words. The reason may come from an address, so an unknown one is not shown.
pub(crate) fn explain(templates: &Environment<'_>, reason: &str) -> Result<String, Error> {
    fill_in(templates, &format!("failures.{reason}"), context! {})
        .or_else(|_| fill_in(templates, "words.failed", context! {}))
}

/// A name without a section is in `[words]`.
fn translate(state: &State<'_, '_>, name: &str, values: Kwargs) -> Result<String, Error> {
    let section = if name.contains('.') { "" } else { "words." };
    fill_in(state.env(), &format!("{section}{name}"), values.into())
}

/// `format` is a key of `[formats]`.
fn write_time(
    state: &State<'_, '_>,
    at_ms: Option<u64>,
    event: &Value,
    format: Option<&str>,
) -> Result<String, Error> {
    let Some(at_ms) = at_ms else { return Ok(String::new()) };
    let parts = split_time(&to_zoned_datetime(at_ms, &read_text(event, "time_zone")));
    fill_in(state.env(), &format!("formats.{}", format.unwrap_or("time")), parts)
}

/// A whole amount has no decimals.
fn write_money(state: &State<'_, '_>, minor: i64, event: &Value) -> Result<String, Error> {
    let parts = split_money(minor, &read_text(event, "currency_code"));
    fill_in(state.env(), "formats.money", context! { amount => parts.get_attr("short_amount")?, ..parts })
}

fn read_text(value: &Value, field: &str) -> String {
    value.get_attr(field).ok().and_then(|field| field.as_str().map(str::to_owned)).unwrap_or_default()
}

/// Writes nothing for `none`. Unlike the library's escaping, it keeps the slashes of addresses readable.
fn write_value(out: &mut Output, state: &mut State, value: &Value) -> Result<(), Error> {
    match value.as_str() {
        Some(text) if !value.is_safe() && matches!(state.auto_escape(), AutoEscape::Html) => {
            let escaped = text
                .replace('&', "&amp;")
                .replace('<', "&lt;")
                .replace('>', "&gt;")
                .replace('"', "&quot;")
                .replace('\'', "&#39;");
            Ok(out.write_str(&escaped)?)
        }
        _ if value.is_none() => Ok(()),
        _ => minijinja::escape_formatter(out, state, value),
    }
}
