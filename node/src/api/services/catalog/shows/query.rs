//! What a search asks for.

use earlybird_core::shows::{PriceRange, ShowOrder, ShowQuery};
use earlybird_engine::Timestamp;
use earlybird_proto::v1;
use earlybird_proto::v1::search_shows_request::Order;

use crate::api::errors::Problem;
use crate::api::wire::validate;

/// Checks the fields of a search but those of its page.
pub(super) fn check_query(request: &v1::SearchShowsRequest, now: Timestamp) -> Result<ShowQuery, Problem> {
    let text = |field, text: &str| {
        validate::optional_text(field, text).map(|text| text.unwrap_or_default().to_owned())
    };
    let (from, before) = validate::period(request.from_time.as_ref(), request.to_time.as_ref())?;
    let order = match Order::try_from(request.order) {
        Ok(Order::Unspecified | Order::StartTime) => ShowOrder::StartTime,
        Ok(Order::Title) => ShowOrder::Title,
        Ok(Order::Price) => ShowOrder::Price,
        Ok(Order::Newest) => ShowOrder::Newest,
        Err(_) => return Err(Problem::invalid_field("order", "is not known")),
    };
    Ok(ShowQuery {
        text: text("text", &request.text)?,
        place: text("place", &request.place)?,
        genre: text("genre", &request.genre)?,
        organiser: text("organiser", &request.organiser)?,
        id_prefix: String::new(),
        with_drafts: false,
        now,
        from,
        before,
        prices: check_prices(request, order)?,
        order,
    })
}

fn check_prices(request: &v1::SearchShowsRequest, order: ShowOrder) -> Result<Option<PriceRange>, Problem> {
    let (min_minor, max_minor) = (request.price_min_minor, request.price_max_minor);
    if min_minor < 0 {
        return Err(Problem::invalid_field("price_min_minor", "must be 0 or more"));
    }
    if max_minor != 0 && max_minor < min_minor.max(1) {
        return Err(Problem::invalid_field("price_max_minor", "must be 0, or price_min_minor or more"));
    }
    if request.currency_code.is_empty() {
        if min_minor > 0 || max_minor > 0 || order == ShowOrder::Price {
            let what = "required with a price, and for the order of prices";
            return Err(Problem::invalid_field("currency_code", what));
        }
        return Ok(None);
    }
    validate::currency_code("currency_code", &request.currency_code)?;
    let max_minor = if max_minor == 0 { i64::MAX } else { max_minor };
    Ok(Some(PriceRange { currency: request.currency_code.as_str().into(), min_minor, max_minor }))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp(5);

    fn at(seconds: i64) -> Option<prost_types::Timestamp> {
        Some(prost_types::Timestamp { seconds, nanos: 0 })
    }

    #[test]
    fn a_search_for_nothing_is_for_all_that_is_to_come() {
        let query = check_query(&v1::SearchShowsRequest::default(), NOW).expect("nothing is wrong");
        assert_eq!((query.now, query.from, query.before, query.prices), (NOW, None, None, None));
        assert_eq!((query.text.as_str(), query.order), ("", ShowOrder::StartTime));
    }

    #[test]
    fn prices_are_in_a_currency() {
        let priced = |price_min_minor, price_max_minor, currency_code: &str, order: Order| {
            let (currency_code, order) = (currency_code.to_owned(), order.into());
            let request = v1::SearchShowsRequest {
                price_min_minor,
                price_max_minor,
                currency_code,
                order,
                ..Default::default()
            };
            check_query(&request, NOW)
                .map(|query| query.prices)
                .map_err(|problem| problem.message.into_owned())
        };
        let range =
            |min_minor, max_minor| Ok(Some(PriceRange { currency: "KRW".into(), min_minor, max_minor }));
        assert_eq!(priced(0, 0, "KRW", Order::Price), range(0, i64::MAX));
        assert_eq!(priced(5, 9, "KRW", Order::Title), range(5, 9));
        for (refused, field) in [
            (priced(-1, 0, "KRW", Order::Title), "price_min_minor"),
            (priced(0, -1, "KRW", Order::Title), "price_max_minor"),
            (priced(9, 5, "KRW", Order::Title), "price_max_minor"),
            (priced(1, 0, "", Order::Title), "currency_code"),
            (priced(0, 1, "", Order::Title), "currency_code"),
            (priced(0, 0, "", Order::Price), "currency_code"),
            (priced(0, 0, "krw", Order::Title), "currency_code"),
        ] {
            let message = refused.expect_err(field);
            assert!(message.starts_with(&format!("{field}: ")), "{message}");
        }
    }

    #[test]
    fn other_wrong_values_are_named() {
        let with = |change: fn(&mut v1::SearchShowsRequest)| {
            let mut request = v1::SearchShowsRequest::default();
            change(&mut request);
            check_query(&request, NOW).expect_err("a wrong value").message.into_owned()
        };
        let long = |field: &str| format!("{field}: must have at most 200 characters");
        assert!(with(|request| request.text = "t".repeat(201)).starts_with(&long("text")));
        assert!(with(|request| request.place = "가".repeat(201)).starts_with(&long("place")));
        assert!(with(|request| request.genre = "a\nb".into()).starts_with(&long("genre")));
        assert!(with(|request| request.organiser = "o".repeat(1_000)).starts_with(&long("organiser")));
        assert!(with(|request| request.order = 9).starts_with("order: "));
        assert!(with(|request| request.from_time = at(-1)).starts_with("from_time: "));
        let backwards = |request: &mut v1::SearchShowsRequest| {
            (request.from_time, request.to_time) = (at(2), at(2));
        };
        assert!(with(backwards).starts_with("to_time: "));
    }
}
