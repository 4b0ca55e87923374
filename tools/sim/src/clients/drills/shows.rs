//! Lists several shows, and compares searches of them with a plain filter and sort.

use anyhow::{Result, ensure};
use earlybird_proto::v1::search_shows_request::Order;
use earlybird_proto::{names, v1};

use super::Client;
use crate::clients::organiser::write_mask;
use crate::methods::message;
use crate::model::{to_time, wire_time};
use crate::world::DAY_MS;

/// Each title with a text that finds it alone, in the order of the titles.
const TITLES: [(&str, &str); 4] = [
    ("Aida", "AID"),
    ("Les Misérables", "miserables les"),
    ("Tosca", "ｔｏｓｃａ"),
    ("오페라의 유령", "오페 라의유"),
];
const SEARCHES: usize = 25;

/// A show with its dates, as far as searches look at them.
struct Listed {
    name: String,
    genre: &'static str,
    /// The start and the price of each.
    dates: Vec<(u64, i64)>,
}

impl Client {
    pub(super) async fn drill_shows(&self) -> Result<()> {
        let (artist, today, mut shows) = (self.draw_spare_id(), self.now_ms(), Vec::new());
        let mut terms = self.draft_spare_terms(2, today - DAY_MS).await?;
        let venue =
            Some(message!(Venue { name: terms.venue.clone(), display_name: "Grand Théâtre".into() }));
        self.demand(message!(UpdateVenueRequest {
            venue,
            update_mask: write_mask(&["display_name"]),
            request_id: self.dice.uuid(),
        }))
        .await?;
        for (title, _) in TITLES {
            let (show_id, genre, mut dates, mut links) =
                (self.draw_spare_id(), self.dice.pick(&["Opera", "Musical"]), Vec::new(), Vec::new());
            for _ in 0..self.dice.between(1..=2) {
                let date =
                    (today + self.dice.between(2..=6) * DAY_MS, self.dice.pick(&[1_000, 2_000, 3_000]));
                (terms.start_time, terms.prices[0].amount_minor) = (wire_time(date.0), date.1);
                links.push(message!(ShowDate { performance: self.create_spare(terms.clone()).await?.name }));
                dates.push(date);
            }
            // The nodes' clocks decide which show is the newest.
            self.pause(300..=300).await;
            shows.push(Listed { name: names::of_show(&show_id), genre, dates });
            let show = Some(message!(Show {
                title: title.into(),
                artist: artist.clone(),
                genre: genre.into(),
                dates: links
            }));
            self.demand(v1::CreateShowRequest { show_id, show, request_id: self.dice.uuid() }).await?;
        }
        self.pause(1_500..=1_500).await;
        shows[0].genre = "Ballet";
        let show = Some(message!(Show { name: shows[0].name.clone(), genre: "Ballet".into() }));
        self.demand(v1::UpdateShowRequest {
            show,
            update_mask: write_mask(&["genre"]),
            request_id: self.dice.uuid(),
        })
        .await?;
        self.pause(3_000..=3_000).await;
        for _ in 0..SEARCHES {
            self.search_shows(&artist, today, &shows).await?;
        }
        Ok(())
    }

    async fn search_shows(&self, artist: &str, today: u64, shows: &[Listed]) -> Result<()> {
        let (dice, title) = (&self.dice, self.dice.index(4 * TITLES.len()));
        let last_order = if self.sale.profile.has_faults { Order::Title } else { Order::Newest };
        let mut search = message!(SearchShowsRequest {
            text: format!("{} {artist}", TITLES.get(title).map_or("", |(_, text)| text)),
            place: dice.text(&["", "", "", "", "theatre", "theatre arena"]),
            genre: dice.text(&["", "", "opera", "MUSICAL", "", "ballet"]),
            from_time: wire_time(today + dice.between(2..=4) * DAY_MS).filter(|_| dice.roll(0.3)),
            to_time: wire_time(today + dice.between(5..=6) * DAY_MS).filter(|_| dice.roll(0.3)),
            price_min_minor: dice.pick(&[0, 0, 2_000]),
            price_max_minor: dice.pick(&[0, 0, 2_000]),
            currency_code: dice.text(&["KRW", "KRW", "KRW", "KRW", "KRW", "EUR"]),
            order: dice.pick(&[Order::StartTime, Order::Title, Order::Price, last_order]).into(),
            page_size: dice.pick(&[0, 1, 3]),
        });
        if search.price_min_minor + search.price_max_minor == 0 && search.order() != Order::Price {
            search.currency_code.clear();
        }
        let is_found = |(start, price_minor): &(u64, i64)| {
            let is_in_time = to_time(search.from_time) <= Some(*start)
                && to_time(search.to_time).is_none_or(|end| *start < end);
            let has_price = *price_minor >= search.price_min_minor
                && (search.price_max_minor == 0 || *price_minor <= search.price_max_minor);
            is_in_time && has_price && search.currency_code != "EUR" && !search.place.contains("arena")
        };
        let mut expected = Vec::new();
        for (index, show) in
            shows.iter().enumerate().filter(|(index, _)| title >= TITLES.len() || title == *index)
        {
            let mut dates: Vec<(u64, i64)> = show.dates.iter().copied().filter(is_found).collect();
            dates.sort_unstable();
            if !dates.is_empty() && (search.genre.is_empty() || search.genre.eq_ignore_ascii_case(show.genre))
            {
                let rank = match search.order() {
                    Order::Title => index as i64,
                    Order::Newest => -(index as i64),
                    Order::Price => dates.iter().map(|(_, price_minor)| *price_minor).min().unwrap_or(0),
                    _ => dates[0].0.cast_signed(),
                };
                expected.push((rank, show.name.clone(), dates));
            }
        }
        expected.sort();
        let mut found = Vec::new();
        while found.len() <= shows.len() {
            let page = self.demand(search.clone()).await?;
            found.extend(page.shows.into_iter().map(|show| {
                let is_sorted = show.dates.is_sorted_by_key(|date| to_time(date.start_time));
                let whole = show.dates.iter().filter(|date| {
                    is_sorted && date.free_seats == 2 && date.price_min_minor == date.price_max_minor
                });
                let mut dates: Vec<_> =
                    whole.map(|date| (to_time(date.start_time).unwrap_or(0), date.price_min_minor)).collect();
                dates.sort_unstable();
                (show.name, dates)
            }));
            search.page_token = page.next_page_token;
            if search.page_token.is_empty() {
                break;
            }
        }
        let expected: Vec<_> = expected.into_iter().map(|(_, name, dates)| (name, dates)).collect();
        ensure!(found == expected, "{search:?} finds {found:?} instead of {expected:?}");
        Ok(())
    }
}
