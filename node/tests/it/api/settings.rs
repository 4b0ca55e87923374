//! A sale under all settings at their least, and one under all at their most. What a setting takes is read from the program's own
//! messages, so a new one is tried as well.

use std::collections::BTreeMap;
use std::time::Duration;

use earlybird_core::config::{Config, Sources, load};
use earlybird_proto::v1;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::waitlist_client::WaitlistClient;
use tokio::time::Instant;
use tonic::{Response, Status};

use super::house::*;
use crate::support::{Options, Server, provider};

/// Values beyond what any number takes, and any span of time.
const BEYOND: [&str; 4] = ["0", "4000000000", "0s", "100years"];

/// How much longer than the least the store's time-outs are: when one ends during the start of a node, that ends as well, and a busy
/// machine may need longer.
const BUSY: u32 = 10;

/// Each setting, such as `lane.count`, with its value.
type Settings = BTreeMap<String, String>;

/// The variable that sets a key.
fn variable(key: &str) -> String {
    format!("EARLYBIRD_{}", key.to_uppercase().replace('.', "__"))
}

/// The settings that are numbers and spans of time, with their defaults.
fn defaults() -> Settings {
    fn collect(section: &str, table: &toml::Table, found: &mut Settings) {
        for (name, value) in table {
            let key = format!("{section}{name}");
            match value {
                toml::Value::Table(inner) => collect(&format!("{key}."), inner, found),
                toml::Value::Integer(number) => drop(found.insert(key, number.to_string())),
                toml::Value::String(text) if humantime::parse_duration(text).is_ok() => {
                    found.insert(key, text.clone());
                }
                _ => {}
            }
        }
    }
    let (mut found, shown) = (Settings::new(), Config::default().to_toml().expect("it can be shown"));
    collect("", &shown.parse().expect("TOML"), &mut found);
    // These describe the chain of a beacon, and are refused without one.
    found.retain(|key, _| !key.starts_with("waiting_rooms.beacon_"));
    found
}

/// The least and the most that a setting takes beside the others.
fn ends_of(key: &str, others: &Settings) -> [String; 2] {
    let told = BEYOND.iter().find_map(|value| {
        let mut settings = others.clone();
        settings.insert(key.to_owned(), (*value).to_owned());
        let environment = settings.iter().map(|(key, value)| (variable(key), value.clone())).collect();
        let faults = load(&Sources { environment, ..Sources::default() }).err()?.faults;
        let message = faults.into_iter().find(|fault| fault.key == key)?.message;
        let (_, range) = message.strip_suffix(" is accepted")?.split_once(" is out of range: ")?;
        let (least, most) = range.split_once(" to ")?;
        Some([least, most].map(str::to_owned))
    });
    told.unwrap_or_else(|| panic!("{key} takes any value, however small or large"))
}

/// All settings at one of their ends.
fn all_at(end: usize) -> Settings {
    let mut settings = defaults();
    let keys: Vec<String> = settings.keys().cloned().collect();
    // Some ends depend on other settings.
    for key in keys.iter().chain(&keys) {
        let [least, most] = ends_of(key, &settings);
        settings.insert(key.clone(), if end == 0 { least } else { most });
        if end == 0 && key.starts_with("store.") && key.ends_with("_timeout") {
            let least = humantime::parse_duration(&settings[key]).expect("a span");
            settings.insert(key.clone(), humantime::format_duration(least * BUSY).to_string());
        }
    }
    settings
}

/// Repeats a call until it is answered, as clients do when a limit is reached or time is up.
async fn answered<T>(mut call: impl AsyncFnMut() -> Result<Response<T>, Status>) -> T {
    let began = Instant::now();
    loop {
        match call().await {
            Ok(response) => return response.into_inner(),
            Err(status) => assert!(began.elapsed() < PATIENCE, "no answer: {status:?}"),
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// Sells a seat to ann, for which ben waits, and returns the order.
async fn sell(server: &Server, seat: u32) -> v1::Order {
    let channel = server.channel();
    let (mut seating, mut orders) = (SeatingClient::new(channel.clone()), OrdersClient::new(channel.clone()));
    let request = hold_request("ann", &[seat]);
    let hold = answered(async || seating.hold_seats(request.clone()).await).await;
    let (mut waitlist, request) = (WaitlistClient::new(channel), join_request("ben", seat));
    answered(async || waitlist.join_waitlist(request.clone()).await).await;
    let request = pay_request(&hold, &payment_key());
    answered(async || orders.pay_hold(request.clone()).await).await
}

#[tokio::test]
async fn a_sale_goes_well_with_all_settings_at_their_ends() {
    let options = Options::on_postgres().await.unwrap_or_default();
    let plan = Plan { server: options, ..Plan::default() };
    let mut house = House::build(plan).await;
    let store = house.server.store();
    house.server.kill9().await;

    let provider = provider(1.0).await;
    let mut sold = Vec::new();
    for end in [0, 1] {
        let settings = all_at(end);
        let environment = settings.iter().map(|(key, value)| (variable(key), value.clone())).collect();
        let options = Options { store: Some(store.clone()), environment }.paying_through(&provider);
        let mut server = Server::start_with(options).await;
        sold.push(sell(&server, end as u32).await);
        // What was sold at the other end is there, too.
        for order in &sold {
            let (mut orders, get) = (
                OrdersClient::new(server.channel()),
                v1::GetOrderRequest { name: order.name.clone(), with_actions: false },
            );
            let found = answered(async || orders.get_order(get.clone()).await).await;
            assert_eq!((found.state(), &found.seats), (State::Paid, &order.seats), "{settings:?}");
        }
        server.kill9().await;
    }
}
