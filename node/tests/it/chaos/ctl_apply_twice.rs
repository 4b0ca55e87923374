//! Random sale files on a real node: once a sale is applied, no order or spelling of it changes anything.

use std::fmt::Display;

use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use jiff::ToSpan as _;
use jiff::civil::{DateTime, date};
use rand::RngExt as _;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom as _, SliceRandom as _};
use serde_json::json;

use super::chance;
use super::ctl::run;
use crate::support::Server;

const SALES: usize = 4;
const EDITIONS: usize = 4;
const PLAN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../venues/club.json");
const CATEGORIES: [&str; 5] = ["VIP", "R", "S", "A", "Standing"];
const GRADES: [&str; 4] = ["fan", "élite", "gold plus", "팬"];

/// A value of a sale file, with all the ways to write it.
#[derive(Clone)]
enum Term {
    /// Any one of these TOML values.
    Spellings(Vec<String>),
    /// Any one of these terms.
    Either(Vec<Term>),
    /// A list in any order.
    Set(Vec<Term>),
    /// A table with its keys in any order.
    Table(Vec<(&'static str, Term)>),
}

impl Term {
    fn write(&self, rng: &mut StdRng) -> String {
        let (mut parts, [open, close]): (Vec<String>, _) = match self {
            Self::Spellings(texts) => return texts.choose(rng).expect("a spelling").clone(),
            Self::Either(terms) => return terms.choose(rng).expect("a term").write(rng),
            Self::Set(items) => (items.iter().map(|item| item.write(rng)).collect(), ["[", "]"]),
            Self::Table(entries) => (
                entries.iter().map(|(key, value)| format!("{key} = {}", value.write(rng))).collect(),
                ["{", "}"],
            ),
        };
        parts.shuffle(rng);
        format!("{open}{}{close}", parts.join(", "))
    }
}

fn exact(toml: impl Display) -> Term {
    Term::Spellings(vec![toml.to_string()])
}

fn texts(spellings: &[&str]) -> Term {
    Term::Spellings(spellings.iter().map(|text| format!("\"{text}\"")).collect())
}

fn name(name: &str) -> Term {
    texts(&[
        name,
        &name.to_uppercase(),
        &name.to_lowercase(),
        &format!(" {name} "),
        &name.replace('é', "e\u{301}"),
    ])
}

/// A time in Seoul.
fn time(local: DateTime) -> Term {
    let (spaced, utc) = (local.strftime("%Y-%m-%d %H:%M"), local - 9.hours());
    Term::Spellings(vec![
        spaced.to_string(),
        format!("\"{local}\""),
        format!("{utc}Z"),
        format!("{local}.0004+09:00"),
    ])
}

fn april(day: i8) -> Term {
    time(date(2099, 4, day).at(10, 0, 0, 0))
}

fn minutes(count: u32) -> Term {
    texts(&[&format!("{count}m"), &format!("{}s", count * 60), &format!("{count}min 300us")])
}

fn table<const N: usize>(entries: [(&'static str, Term); N]) -> Term {
    Term::Table(entries.into())
}

/// Draws what a file says. [`Term::write`] draws how it says it.
struct Author<'r> {
    rng: &'r mut StdRng,
    /// The start of all ids of one sale.
    id: String,
    /// Whether the campaign is for all performances, and not only for those of the file.
    is_for_all: bool,
    /// Whether a scope names the show, and not its dates.
    names_the_show: bool,
}

impl Author<'_> {
    fn pick<const N: usize>(&mut self, terms: [Term; N]) -> Term {
        terms.into_iter().nth(self.rng.random_range(0..N)).expect("a term")
    }

    fn number(&mut self, max: u32) -> Term {
        exact(self.rng.random_range(0..=max))
    }

    fn flag(&mut self) -> Term {
        exact(self.rng.random_bool(0.5))
    }

    /// A table with the first `needed` entries, and some of the others.
    fn table<const N: usize>(&mut self, needed: usize, entries: [(&'static str, Term); N]) -> Term {
        let kept =
            entries.into_iter().enumerate().filter(|(index, _)| *index < needed || self.rng.random_bool(0.7));
        Term::Table(kept.map(|(_, entry)| entry).collect())
    }

    fn names(&mut self, known: &[&str]) -> Term {
        let count = self.rng.random_range(1..=known.len());
        Term::Set(known.sample(self.rng, count).map(|known| name(known)).collect())
    }

    fn prices(&mut self, categories: &[&str]) -> Term {
        let price =
            |category: &&str| table([("category", name(category)), ("amount_minor", self.number(9_000))]);
        Term::Set(categories.iter().map(price).collect())
    }

    fn seat_prices(&mut self) -> Term {
        let prices =
            [("amount_minor", self.number(500)), ("amount_minor", exact(501)), ("category", name("R"))];
        let own = |price: usize, seats: &[u32]| {
            table([prices[price].clone(), ("seats", Term::Set(seats.iter().map(exact).collect()))])
        };
        let count = self.rng.random_range(2..=3);
        let joined = (0..count).map(|price| own(price, &[price as u32, 9 - price as u32]));
        let split =
            (0..count).flat_map(|price| [own(price, &[price as u32]), own(price, &[9 - price as u32])]);
        Term::Either(vec![Term::Set(joined.collect()), Term::Set(split.collect())])
    }

    /// Editions move their dates by a day, so each of these can be the former start.
    fn closing_time(&mut self) -> Term {
        let fixed = time(date(2099, 5, 2).at(19, 30, 0, 0));
        self.pick([texts(&["start", " START"]), texts(&["1day before start", "24h before start"]), fixed])
    }

    fn phases(&mut self) -> Term {
        let presale = [
            ("kind", name("PRESALE")),
            ("grades", self.names(&GRADES)),
            ("open_time", april(self.rng.random_range(1..3))),
            ("close_time", april(3)),
            ("waiting_room", texts(&[&self.id, &format!("waitingRooms/{}", self.id)])),
        ];
        let general = |open, close| {
            table([("kind", name("GENERAL")), ("open_time", april(open)), ("close_time", close)])
        };
        Term::Set(vec![self.table(4, presale), general(3, april(4)), general(4, self.closing_time())])
    }

    fn refund_policy(&mut self) -> Term {
        let by_day = table([("days", self.number(3)), ("time", texts(&["09:05", "9:05"]))]);
        let close = [("close_time", self.closing_time()), ("close_before_start", by_day)];
        let fee = [("fee_basis_points", self.number(1)), ("fee_per_seat_minor", self.number(1))];
        let steps = "[{ days_before_start_min = 7 }, { days_before_start_min = 1, fee_per_seat_minor = 0 }]";
        let entries = [
            close.choose(self.rng).expect("a way").clone(),
            fee.choose(self.rng).expect("a fee").clone(),
            ("steps", self.pick([exact(steps), exact("[]")])),
            ("time_zone", texts(&["Asia/Seoul", "asia/seoul", ""])),
            ("buyers_forbidden", self.flag()),
        ];
        self.table(0, entries)
    }

    fn defaults(&mut self, booking_fee_minor: usize) -> Term {
        let member = [
            ("name", texts(&["Member"])),
            ("prices", self.prices(&CATEGORIES[1..])),
            ("grades", self.names(&GRADES)),
        ];
        let child = [
            ("name", texts(&["Child"])),
            ("prices", self.prices(&CATEGORIES[..2])),
            ("waives_booking_fee", self.flag()),
        ];
        let seats = [
            texts(&["Stalls/B/1-2", "stalls/b/1-2"]),
            table([("zone", name("Floor")), ("numbers", texts(&["1-3", "3, 1, 2"]))]),
        ];
        let club = [
            ("id", texts(&["club"])),
            ("seats", Term::Set(seats.into())),
            ("grades", self.names(&GRADES)),
            ("open_time", april(1)),
            ("release_time", texts(&["14days before start", "2weeks before start"])),
        ];
        let house = table([("id", texts(&["house"])), ("seats", exact("[{ zone = 'Balcony' }]"))]);
        let limits = [
            ("hold_ttl", self.pick([minutes(10), minutes(20)])),
            ("offer_ttl", self.pick([minutes(10), minutes(20)])),
            ("hold_total_max", minutes(40)),
            ("seats_per_buyer_max", self.pick([exact(8), exact(20)])),
            ("commands_per_minute_max", self.pick([exact(0), exact(120), exact(300)])),
        ];
        let returns = [
            ("rest_max", self.pick([minutes(0), minutes(1)])),
            ("rest_min", minutes(0)),
            ("draw", self.flag()),
        ];
        let entries = [
            ("display_name", texts(&["Carmen"])),
            ("currency_code", texts(&["GBP"])),
            ("booking_fee_minor", exact(booking_fee_minor)),
            ("prices", self.prices(&CATEGORIES)),
            ("phases", self.phases()),
            ("sign_in_required", exact(false)),
            ("ticket_types", Term::Set(vec![self.table(2, member), self.table(2, child)])),
            ("seat_prices", self.seat_prices()),
            ("allotments", Term::Set(vec![self.table(2, club), house])),
            ("limits", self.table(0, limits)),
            ("refund_policy", self.refund_policy()),
            ("return_policy", self.table(0, returns)),
            ("hold_ack", texts(&["DURABLE", "durable", "HOLD_ACK_UNSPECIFIED"])),
            ("deposit_ttl", minutes(90)),
            ("reveal_before_start", self.pick([minutes(0), minutes(180)])),
            ("companion_release_time", self.closing_time()),
            ("exchanges_max", self.number(2)),
        ];
        self.table(6, entries)
    }

    fn venue(&mut self) -> Term {
        let floor =
            table([("zone", texts(&["Floor"])), ("category", texts(&["Standing"])), ("capacity", exact(9))]);
        let point = Term::Spellings(vec!["{ x = 0, y = 2.5 }".into(), "{ y = 2.501, x = -0.001 }".into()]);
        let entries = [
            ("id", texts(&[&self.id])),
            ("time_zone", name("Asia/Seoul")),
            ("seating_plan", exact(format!("'{PLAN}'"))),
            ("standing_areas", Term::Set(vec![floor])),
            ("front", self.pick([name("Stage"), point])),
            ("wheelchair_categories", self.names(&CATEGORIES[2..4])),
            ("display_name", self.pick([texts(&["Club"]), texts(&[" The  Club "])])),
        ];
        self.table(4, entries)
    }

    /// Every edition of a sale has the same ids, and keeps what cannot change.
    fn sale(&mut self, edition: usize) -> Vec<(&'static str, Term)> {
        let (own, id) = (self.id.clone(), texts(&[&self.id]));
        let start = date(2099, 5, self.rng.random_range(1..=3)).at(19, 30, 0, 0);
        let gala = table([("id", texts(&[&format!("{own}-gala")])), ("start_time", time(start))]);
        let dates = Term::Set(vec![gala, time(date(2099, 5, 9).at(14, 0, 0, 0))]);
        let show = [
            ("id", id.clone()),
            ("title", texts(&[" Carmen "])),
            ("running_time", minutes(150)),
            ("age_min", self.number(1)),
        ];
        let room = [
            ("id", id.clone()),
            ("grades", self.names(&GRADES)),
            ("open_time", april(1)),
            ("admission_ttl", minutes(10)),
        ];
        let code = |stem: &str| {
            let plain = format!("{stem}-{own}");
            texts(&[&plain, &plain.to_uppercase(), &format!(" {} ", plain.replace('-', " "))])
        };
        let dated = [format!("{own}-gala"), format!("performances/{own}-20990509-1400")];
        let scope = if self.names_the_show {
            Term::Set(vec![texts(&[&own, &format!("shows/{own}")])])
        } else {
            Term::Set(dated.iter().map(|id| texts(&[id])).collect())
        };
        let codes = Term::Set(vec![code("radio"), code("radio"), code(&format!("press{edition}"))]);
        let set = table([
            ("id", id.clone()),
            ("grade", name("élite")),
            ("codes", codes),
            ("performances", scope.clone()),
        ]);
        let validity = [("valid_days", exact(30)), ("valid_until", april(20))];
        let campaign = [
            ("id", id.clone()),
            ("promo_code", code("spring")),
            ("percent_basis_points", exact(1_000)),
            ("categories", Term::Set(vec![name("VIP"), name("R")])),
            ("performances", if self.is_for_all { exact("[]") } else { scope }),
            validity.choose(self.rng).expect("a validity").clone(),
            ("orders_max", exact(5)),
            ("claim_grades", self.names(&GRADES)),
            ("stock", self.number(5)),
            ("end_time", april(19)),
        ];
        vec![
            ("venue", self.venue()),
            ("show", self.table(2, show)),
            ("defaults", self.defaults(edition)),
            ("performances", Term::Set(vec![table([("id", id), ("dates", dates)])])),
            ("waiting_rooms", Term::Set(vec![self.table(1, room)])),
            ("access_codes", Term::Set(vec![set])),
            ("campaigns", Term::Set(vec![self.table(7, campaign)])),
        ]
    }
}

fn write_file(sale: &mut [(&str, Term)], rng: &mut StdRng) -> String {
    sale.shuffle(rng);
    sale.iter().map(|(key, value)| format!("{key} = {}\n", value.write(rng))).collect()
}

/// Returns the changes.
async fn apply(server: &Server, text: &str) -> serde_json::Value {
    let file = server.file("sale.toml");
    std::fs::write(&file, text).expect("a file");
    let arguments = ["apply", file.to_str().expect("a path"), "--yes", "--output", "json"];
    let output = run(&format!("http://{}", server.grpc()), &arguments).await;
    assert!(output.status.success(), "{text}\n{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

#[tokio::test]
async fn applied_sale_is_unchanged_in_any_order_and_spelling() {
    let (server, mut rng) = (Server::start().await, chance("sale files", 1));
    for number in 0..SALES {
        // Every other sale is an organiser's.
        let id = format!("{}sale{number}", ["", "blue--"][number % 2]);
        for edition in 0..EDITIONS {
            let (is_for_all, names_the_show) = (number % 4 < 2, number % 3 == 0);
            let mut sale = Author { rng: &mut rng, id: id.clone(), is_for_all, names_the_show }.sale(edition);
            let text = write_file(&mut sale, &mut rng);
            apply(&server, &text).await;
            let get = v1::GetPerformanceRequest { name: format!("performances/{id}-gala") };
            let gala = CatalogClient::new(server.channel()).get_performance(get).await.expect("it exists");
            assert_eq!(gala.into_inner().booking_fee_minor, edition as i64, "{text}");

            assert_eq!(apply(&server, &text).await, json!([]), "applied twice:\n{text}");
            let respelt = write_file(&mut sale, &mut rng);
            assert_eq!(apply(&server, &respelt).await, json!([]), "first:\n{text}\nthen:\n{respelt}");
        }
    }
}
