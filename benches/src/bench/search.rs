//! Searching ten thousand shows, on both stores.
//!
//! Six kinds of search over shows with three dates each. The whole call counts.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use earlybird_proto::v1::search_shows_request::Order;
use earlybird_proto::v1::shows_client::ShowsClient;
use earlybird_proto::v1::{CreateShowRequest, SearchShowsRequest, Show, ShowDate};
use futures::{StreamExt as _, TryStreamExt as _};
use hdrhistogram::Histogram;
use rush::connect::{Dialer, Wire};

use super::quantile_ms;
use crate::house;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

const SHOWS: usize = 10_000;
/// Shows share them: what counts for a search is how many dates a show has.
const PERFORMANCES: usize = 30;
const DATES: usize = 3;
const CREATED_AT_ONCE: usize = 8;
const SEARCHES: usize = 2_000;
const TITLES: [&str; 6] =
    ["레 미제라블", "오페라의 유령", "봄날 콘서트", "Carmen", "The Nutcracker", "Midnight in Seoul"];
const GENRES: [&str; 4] = ["뮤지컬", "Opera", "Concert", "Ballet"];

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let shows = if world.quick { SHOWS / 10 } else { SHOWS };
    let file = world.make_folder()?.join("search.db");
    let stores =
        [("PostgreSQL", world.make_database().await?), ("SQLite", format!("sqlite://{}", file.display()))];
    let mut rows = Vec::new();
    for (name, url) in stores {
        let node = world.node_on(&url, &[]).await?;
        create_shows(&node.dialer, shows).await.with_context(|| name.to_owned())?;
        let latency = search(&node.dialer, shows).await.with_context(|| name.to_owned())?;
        let p99_ms = quantile_ms(&latency, 0.99);
        eprintln!("  {name}: p50 {:.2} ms, p99 {p99_ms:.2} ms", quantile_ms(&latency, 0.5));
        let what = format!("SearchShows over {shows} shows, {name}: p99");
        rows.push(Row::new(what, Figure::milliseconds(p99_ms), Goal::AtMost(20.0)));
    }
    Ok(rows)
}

async fn create_shows(dialer: &Dialer, shows: usize) -> anyhow::Result<()> {
    let venue = house::import(dialer, "hall", 100).await?;
    let mut performances = Vec::new();
    for number in 0..PERFORMANCES {
        let id = format!("night-{number}");
        performances.push(house::perform(dialer, &venue, &id, Duration::from_secs(600)).await?);
    }
    let client = ShowsClient::new(dialer.channel(0));
    let creations = futures::stream::iter(0..shows).map(|number| {
        let dates = (0..DATES).map(|date| performances[(number + date) % PERFORMANCES].clone());
        let dates = dates.map(|performance| ShowDate { performance, ..ShowDate::default() });
        let show = Show {
            title: format!("{} {number}", TITLES[number % TITLES.len()]),
            artist: format!("Ensemble {}", number / 10),
            genre: GENRES[number % GENRES.len()].to_owned(),
            dates: dates.collect(),
            ..Show::default()
        };
        let request = CreateShowRequest {
            show_id: format!("show-{number}"),
            show: Some(show),
            request_id: uuid::Uuid::new_v4().to_string(),
        };
        create_show(client.clone(), request)
    });
    creations.buffer_unordered(CREATED_AT_ONCE).try_collect::<()>().await
}

async fn create_show(mut client: ShowsClient<Wire>, request: CreateShowRequest) -> anyhow::Result<()> {
    client.create_show(request).await.context("cannot create a show")?;
    Ok(())
}

/// Searches one after the other, as different as those of people, and returns how long each took in microseconds.
async fn search(dialer: &Dialer, shows: usize) -> anyhow::Result<Histogram<u64>> {
    let all = SearchShowsRequest::default;
    let requests = [
        all(),
        SearchShowsRequest { text: "미제라블".into(), ..all() },
        SearchShowsRequest { text: "concert ensemble 7".into(), ..all() },
        SearchShowsRequest { genre: "opera".into(), order: Order::Title.into(), ..all() },
        SearchShowsRequest {
            place: "hall".into(),
            price_max_minor: 100_000,
            currency_code: "KRW".into(),
            order: Order::Price.into(),
            ..all()
        },
        SearchShowsRequest { text: "nobody plays this".into(), ..all() },
    ];
    let mut client = ShowsClient::new(dialer.channel(0));
    let found = client.search_shows(all()).await?.into_inner().shows.len();
    ensure!(found == 20, "{found} of {shows} shows on the first page");
    let mut latency = Histogram::new(3)?;
    for request in requests.iter().cycle().take(SEARCHES) {
        let request = request.clone();
        let began = Instant::now();
        client.search_shows(request).await?;
        latency.record(began.elapsed().as_micros().try_into()?)?;
    }
    Ok(latency)
}
