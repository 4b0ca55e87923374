//! Rules that need no node. The journeys are in `web/tests/shop*.test.mjs`.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use data_encoding::BASE64URL_NOPAD;
use earlybird_templates::Texts;
use minijinja::context;
use serde_json::json;

use crate::cache::Cache;
use crate::cookies::Signer;
use crate::form::Form;
use crate::node::ShopError;
use crate::settings::{Settings, Simulator};
use crate::shop::Shop;
use crate::texts::BUILT_IN_TEXTS;
use crate::visit::Visit;

/// Opens a shop with this settings file, beside these files.
fn open(config: &[u8], files: &[(&str, &str)], simulator: Option<Simulator>) -> Result<Shop, String> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("shop.conf");
    std::fs::write(&path, config).unwrap();
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    Settings::load(Some(&path), |_| None)
        .and_then(|settings| Shop::new(settings, simulator))
        .map_err(|error| format!("{error:#}"))
}

#[tokio::test]
async fn wrong_settings_are_refused_with_their_key() {
    for (config, cause) in [
        ("nmae = 'a'", "nmae"),
        ("port = 1\rname = “a”", "line 2: name: the line has a special space or a curly quote"),
        ("files_dir = \"C:\\shop\"", "write a path with /"),
        ("port = '80'", "port: must be a whole number"),
        ("sign_in = 'yes'", "not one of off, optional, required"),
        ("status_listen = '8001'", "with a port"),
        ("host = '127.0.0.1'\nport = 81\nstatus_listen = '127.0.0.1:81'", "another port"),
        ("host = '0.0.0.0:80'", "without a port"),
        ("sign_in = 'required'", "secret_file"),
        ("secret_file = 'short'", "at least 32"),
        ("url = 'https://a.example/tickets'", "without a path"),
        ("node = '127.0.0.1:50051'", "NODE"),
        ("stripe_key = 'sk_live_1'", "publishable"),
        ("toss_client_key = 'live_gsk_1'", "client key"),
        ("toss_client_key = 'live_ck_1'", "payment widget"),
        ("organisers.blue.stripe_key = 'sk_live_1'", "organisers.blue.stripe_key"),
        ("[organisers.blue]", "needs either"),
        ("payment_hosts = 'a; b'", "payment_hosts"),
        ("toss_client_key = 'live_gck_1'", "cannot be combined"),
        ("trusted_proxies = ['proxy.example']", "not an IP address"),
        ("trusted_proxies = ['0.0.0.0/0']", "every client"),
        ("sign_in = 'optional'\nsecret_file = 'short'\nhost = '0.0.0.0'", "trusted_proxies: is needed"),
        ("guests_per_client_max = 0", "1 to 1,000"),
        ("codes_per_client_max = 0", "1 to 1,000,000"),
        ("[[openid]]\nscope = []", "line 2: scope: no such key; did you mean \"scopes\"?"),
        (
            "openid = { name = 'a', issuer = 'https://a.example', client_id = 'a', scopes = ['a, b'] }",
            "openid.scopes",
        ),
        (
            "openid = [{ name = 'a', issuer = '', client_id = '' }, { name = 'a', issuer = '', client_id = '' }]",
            "two providers",
        ),
        ("files_dir = '.'", "order.html"),
    ] {
        let error =
            open(config.as_bytes(), &[("short", "abc"), ("order.html", "{% if %}")], Some(Simulator::Toss))
                .err()
                .unwrap();
        assert!(error.contains(cause), "{config}: {error}");
    }
    assert!(open(b"", &[], None).err().unwrap().contains("--simulate-payments"));
}

#[test]
fn each_removed_key_is_refused_with_its_replacement() {
    let removed = [
        ("logo", "--logo FILE"),
        ("accent", "--colour COLOUR"),
        ("address", "--postal-address TEXT"),
        ("contact", "--contact TEXT"),
        ("time_zone", "--time-zone ZONE"),
    ];
    let config = removed.map(|(key, _)| format!("{key} = 'a'\n")).concat();
    let error = open(config.as_bytes(), &[], Some(Simulator::Toss)).err().unwrap();
    assert_eq!(error.lines().count(), removed.len(), "{error}");
    for (line, (key, option)) in error.lines().zip(removed) {
        assert!(line.contains(&format!("{key}: ")), "{line}");
        assert!(line.ends_with(&format!("earlybirdctl seller {option}")), "{line}");
    }
}

#[test]
fn removed_variable_is_refused_with_its_replacement() {
    let load = |zone: &str| Settings::load(None, |name| (name == "TIME_ZONE").then(|| zone.to_owned()));
    let error = load("Asia/Seoul").err().unwrap().to_string();
    assert!(error.starts_with("TIME_ZONE: ") && error.contains("earlybirdctl seller --time-zone"), "{error}");
    assert!(load("").is_ok());
}

#[tokio::test]
async fn language_file_may_have_removed_texts_but_no_unknown_ones() {
    let open_with = |texts| open(b"files_dir = '.'", &[("en.toml", texts)], Some(Simulator::Toss)).err();
    let removed = "words.apply_first = 'a'\nwords.no_coupon = 'a'\n\
        failures.OLDER_NODES = 'a'\nseat_map.failures_OLDER_NODES = 'a'";
    assert_eq!(open_with(removed), None);
    assert!(open_with("words.no_cupon = 'a'").unwrap().contains("no text named words.no_cupon"));
}

#[tokio::test]
async fn example_settings_open_also_as_windows_saves_them() {
    let example = include_str!("../shop.example.toml")
        .replace("# pictures = \"https://pictures.example.com\"", "name = \"소극장\"")
        .replace('\n', "\r\n");
    let utf16: Vec<u8> = format!("\u{feff}{example}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for config in [format!("\u{feff}{example}").as_bytes(), &utf16] {
        let shop = open(config, &[("shop.secret", &"s".repeat(32))], Some(Simulator::Toss)).unwrap();
        assert_eq!(shop.settings.name, "소극장");
    }
}

#[tokio::test]
async fn venue_template_replaces_the_built_in_one_unless_it_fails() {
    let files = [("erasure.html", "Ours: {{ shop.name }}"), ("document.html", "{{ nothing.here }}")];
    let shop = open(b"files_dir = '.'\nname = '<a>'", &files, Some(Simulator::Toss)).unwrap();
    let visit = Visit::new(Arc::new(shop), "/", &http::HeaderMap::new(), Form::parse(b""));
    for (template, expected) in
        [("erasure.html", "Ours: &lt;a&gt;"), ("document.html", "<h1>Terms of sale</h1>")]
    {
        let page = visit
            .render(template, context! { name => "terms", content => "" })
            .unwrap()
            .into_response(&http::HeaderMap::new());
        assert!(
            String::from_utf8_lossy(&axum::body::to_bytes(page.into_body(), usize::MAX).await.unwrap())
                .contains(expected)
        );
    }
}

#[test]
fn single_openid_table_asks_for_the_address_whatever_its_provider_lists() {
    for (header, scopes) in [("[openid]", Some(vec!["email".to_owned()])), ("[[openid]]", None)] {
        let settings: Settings =
            toml::from_str(&format!("{header}\nname = 'a'\nissuer = 'b'\nclient_id = 'c'")).unwrap();
        assert_eq!(settings.openid[0].scopes, scopes);
    }
}

#[test]
fn korean_has_every_text_but_the_shared_ones() {
    let list_keys = |file: &str| -> BTreeSet<String> {
        let sections: toml::Table = file.parse().unwrap();
        sections
            .iter()
            .flat_map(|(section, texts)| {
                texts.as_table().unwrap().keys().map(move |key| format!("{section}.{key}"))
            })
            .collect()
    };
    let (english, korean) =
        (list_keys(BUILT_IN_TEXTS.languages[0].1), list_keys(BUILT_IN_TEXTS.languages[1].1));
    assert_eq!(
        Vec::from_iter(english.symmetric_difference(&korean)),
        ["formats.number", "formats.symbol", "words.calendar_entry", "words.how_to_pay"]
    );
}

#[test]
fn times_and_amounts_are_written_as_on_the_seat_map() {
    let texts = Texts::built_in(&BUILT_IN_TEXTS);
    for (language, currency_code, expression, expected) in [
        ("en", "", "1800000000000 | time(event)", "Friday, 15 January 2027 at 17:00"),
        ("ko", "", "1800000000000 | time(event)", "2027년 1월 15일 금요일 오후 5:00"),
        ("ko", "", "1800025200000 | time(event, 'short_time')", "2027. 1. 16. 오전 12:00"),
        ("en", "KRW", "132000 | money(event)", "₩132,000"),
        ("ko", "KRW", "132000 | money(event)", "132,000원"),
        ("en", "USD", "2550 | money(event)", "$25.50"),
        ("en", "IDR", "50000000 | money(event)", "Rp\u{a0}500,000"),
        ("en", "KWD", "1500 | money(event)", "KWD\u{a0}1.500"),
    ] {
        let values = context! { event => context! { currency_code, time_zone => "Asia/Seoul" } };
        assert_eq!(
            texts
                .choose(&[language])
                .templates
                .render_str(&format!("{{{{ {expression} }}}}"), values)
                .unwrap(),
            expected
        );
    }
}

#[test]
fn signed_value_needs_its_secret_its_purpose_and_time() {
    let signer = Signer::new("one");
    let signed = signer.sign("session", &"ann", 60);
    assert_eq!(signer.verify("session", &signed), Some("ann".to_owned()));
    assert_eq!(signer.verify::<String>("address", &signed), None);
    assert_eq!(Signer::new("two").verify::<String>("session", &signed), None);
    assert_eq!(signer.verify::<String>("session", &signer.sign("session", &"ann", 0)), None);
}

#[test]
fn id_token_must_be_for_this_sign_in() {
    let valid = json!({"iss": "issuer", "aud": ["other", "shop"], "nonce": "n", "exp": u64::from(u32::MAX)});
    let read = |claims: &serde_json::Value| {
        crate::openid::read_claims(
            &format!("e30.{}.", BASE64URL_NOPAD.encode(claims.to_string().as_bytes())),
            "issuer",
            "shop",
            &["n".into()],
        )
    };
    assert!(read(&valid).is_ok());
    for claim in ["iss", "aud", "nonce", "exp"] {
        let mut wrong = valid.clone();
        wrong[claim] = json!(1);
        assert!(read(&wrong).is_err(), "{claim}");
    }
}

#[test]
fn next_page_stays_in_the_shop() {
    for next in ["//a.example", "/%5Ca.example", "/%09/a.example", "https://a.example", "/%0D%0Aa:b"] {
        let query = format!("next={next}");
        assert_eq!(Form::parse(query.as_bytes()).next_page(), "/orders");
        crate::fuzz::check_request(query.as_bytes());
    }
}

#[tokio::test]
async fn callers_at_one_time_share_a_read() {
    let (cache, reads) = (Cache::default(), AtomicUsize::new(0));
    let get = |age_max| {
        cache.get("key", age_max, async {
            tokio::task::yield_now().await;
            Ok(reads.fetch_add(1, Ordering::Relaxed))
        })
    };
    futures::future::join_all([Duration::ZERO; 50].map(get)).await;
    assert_eq!(*get(Duration::MAX).await.unwrap(), 0);
    assert_eq!(*get(Duration::ZERO).await.unwrap(), 1);
}

#[tokio::test]
async fn callers_at_one_time_share_a_failure() {
    let (cache, reads) = (Cache::<()>::default(), AtomicUsize::new(0));
    let get = |age_max| {
        cache.get("key", age_max, async {
            tokio::task::yield_now().await;
            reads.fetch_add(1, Ordering::Relaxed);
            Err(ShopError::not_found())
        })
    };
    assert!(futures::future::join_all([Duration::ZERO; 50].map(get)).await.iter().all(Result::is_err));
    assert_eq!(reads.load(Ordering::Relaxed), 1);
}

#[tokio::test(start_paused = true)]
async fn answer_ages_from_the_end_of_its_read() {
    let (cache, age_max) = (Cache::default(), Duration::from_secs(1));
    let read_slowly = async {
        tokio::time::sleep(2 * age_max).await;
        Ok("first")
    };
    cache.get("key", age_max, read_slowly).await.unwrap();
    assert_eq!(*cache.get("key", age_max, async { Ok("second") }).await.unwrap(), "first");
    tokio::time::advance(age_max).await;
    assert_eq!(*cache.get("key", age_max, async { Ok("second") }).await.unwrap(), "second");
}

#[tokio::test]
async fn many_other_keys_do_not_evict_an_answer_in_use() {
    let cache = Cache::default();
    for visit in 0..20_000 {
        assert_eq!(*cache.get("popular", Duration::MAX, async { Ok(visit) }).await.unwrap(), 0);
        cache.get(&visit.to_string(), Duration::MAX, async { Ok(visit) }).await.unwrap();
    }
}
