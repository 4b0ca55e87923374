//! Sources in, configuration or faults out.

use std::collections::BTreeSet;
use std::io::Write;

use secrecy::ExposeSecret as _;

use super::*;

const EXAMPLE: &str = include_str!("../../../earlybird.example.toml");

fn sources(file: &tempfile::NamedTempFile, environment: &[(&str, &str)]) -> Sources {
    Sources {
        file: Some(file.path().to_owned()),
        environment: environment.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect(),
        overrides: Vec::new(),
    }
}

fn file(text: &str) -> tempfile::NamedTempFile {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(text.as_bytes()).unwrap();
    file
}

/// Loads `text` under `environment`, and expects these faults, `FILE` standing for the file's path.
#[track_caller]
fn check(text: &str, environment: &[(&str, &str)], expected: &[&str]) {
    let file = file(text);
    let error = load(&sources(&file, environment)).unwrap_err();
    let shown: Vec<String> = error
        .faults
        .iter()
        .map(|fault| fault.to_string().replace(&*file.path().to_string_lossy(), "FILE"))
        .collect();
    assert_eq!(shown, expected);
}

#[test]
fn the_example_names_every_key_with_its_default() {
    let file = file(EXAMPLE);
    assert_eq!(load(&sources(&file, &[])).unwrap(), Config::default());

    let keys = |text: &str| {
        let mut keys = BTreeSet::new();
        let mut section = String::new();
        for line in text.lines().filter(|line| !line.starts_with('#')) {
            if let Some(name) = line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
                section = name.to_owned();
            } else if let Some((key, _)) = line.split_once(" = ") {
                keys.insert(format!("{section}.{key}"));
            }
        }
        keys
    };
    let mut config = Config::default();
    assert_eq!(keys(EXAMPLE), keys(&config.to_toml().unwrap()));
    // Keys without a default are in comments.
    config.auth.hs256_secret_file = Some("x".into());
    config.auth.jwks_file = Some("x".into());
    config.auth.jwks_url = Some("x".into());
    config.auth.role_names = [("admin".to_owned(), "x".into())].into();
    config.browsers.listen = Some(config.grpc.listen);
    config.browsers.public_url = Some("x".into());
    config.console.listen = Some(config.grpc.listen);
    config.cluster.key_file = Some("x".into());
    config.mail.password_file = Some("x".into());
    config.mail.ca_file = Some("x".into());
    config.mail.templates_dir = Some("x".into());
    config.mail.fonts_dir = Some("x".into());
    config.mail.organisers = [("blue-square".to_owned(), MailSender::default())].into();
    config.tls.cert_file = Some("x".into());
    config.tls.key_file = Some("x".into());
    config.tls.ca_file = Some("x".into());
    config.traces.otlp_headers = Some("x".into());
    config.payments.toss.secret_key_file = Some("x".into());
    config.payments.toss.organiser_key_files = [("blue-square".to_owned(), "x".into())].into();
    config.payments.organiser_gateways = [("blue-square".to_owned(), Gateway::Stripe)].into();
    config.payments.stripe.secret_key_file = Some("x".into());
    config.payments.stripe.webhook_secret_file = Some("x".into());
    config.payments.stripe.organiser_key_files = config.payments.toss.organiser_key_files.clone();
    config.payments.stripe.organiser_webhook_secret_files = config.payments.toss.organiser_key_files.clone();
    assert_eq!(keys(&EXAMPLE.replace("\n# ", "\n")), keys(&config.to_toml().unwrap()));
}

#[test]
fn a_secret_key_is_needed_and_never_shown() {
    check(
        "[payments]\ngateway = \"toss\"",
        &[],
        &[
            "payments.toss.secret_key_file: is needed when payments.gateway is \"toss\", or payments.toss.secret_key",
        ],
    );
    let toss = file("[payments]\ngateway = \"toss\"");
    let environment = [("EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY", "test_sk_hidden")];
    let config = load(&sources(&toss, &environment)).unwrap();
    let shown = format!("{}{config:?}", config.to_toml().unwrap());
    assert!(shown.contains("secret_key") && !shown.contains("hidden"), "{shown}");
    let key = config.payments.toss.secret_key.unwrap();
    assert_eq!(key.expose_secret(), "test_sk_hidden");
}

#[test]
fn organisers_have_keys_by_their_names() {
    let toss = file("[payments.toss.organiser_key_files]\nblue-square = \"/keys/blue\"\n");
    let config =
        load(&sources(&toss, &[("EARLYBIRD_PAYMENTS__TOSS__ORGANISER_KEY_FILES__RED", "/keys/red")]));
    let files = config.unwrap().payments.toss.organiser_key_files;
    let shown: Vec<String> = files.iter().map(|(name, file)| format!("{name}: {}", file.display())).collect();
    assert_eq!(shown, ["blue-square: /keys/blue", "red: /keys/red"]);
    let accepted = "1 to 18 of a-z, 0-9 and - are accepted, with a letter first and no two hyphens in a row";
    check(
        "[payments.toss.organiser_key_files]\nBlue = \"x\"\nred = 3\n",
        &[],
        &[
            "payments.toss.organiser_key_files.red: 3 is not the path of a file (set in FILE)",
            &format!(
                "payments.toss.organiser_key_files.Blue: is not an organiser id: {accepted} (set in FILE)"
            ),
        ],
    );
}

/// `--check-config` finds it as well, which opens no gateway.
#[test]
fn no_two_accounts_have_one_key() {
    let [blue, same] = ["test_blue\n", "test_blue"].map(file);
    let [blue, same] = [&blue, &same].map(|key| key.path().display().to_string());
    let toss = format!(
        "[payments]\ngateway = \"toss\"\n[payments.toss]\nsecret_key = \"test_house\"\n\
         [payments.toss.organiser_key_files]\nblue = \"{blue}\"\nred = \"{same}\"\ngreen = \"/no/such/file\"\n"
    );
    let expected = "payments.toss.organiser_key_files.red: is the key of another account here, whose payments would count \
                    twice (set in FILE)";
    check(&toss, &[], &[expected]);
}

#[test]
fn later_sources_win() {
    let file = file("[grpc]\nlisten = \"127.0.0.1:1\"\nrequest_timeout = \"3s\"\n[node]\nid = \"a\"\n");
    let mut sources = sources(
        &file,
        &[
            ("EARLYBIRD_GRPC__LISTEN", "127.0.0.1:2"),
            ("EARLYBIRD_NODE__ID", "7"),
            ("EARLYBIRD_SERVICE_HOST", "10.0.0.1"),
            ("EARLYBIRD_CONFIG", "x"),
            ("PATH", "/bin"),
        ],
    );
    sources.overrides = vec![("grpc.listen", "127.0.0.1:3".into())];
    let config = load(&sources).unwrap();
    assert_eq!(config.grpc.listen.port(), 3);
    assert_eq!(config.grpc.request_timeout.as_secs(), 3);
    assert_eq!(config.node.id, "7");
    assert_eq!(config.lane, LaneConfig::default());
}

#[test]
fn an_unknown_key_is_named_with_the_nearest() {
    check(
        "[grpc]\nlisen = \"127.0.0.1:1\"\n",
        &[],
        &["grpc.lisen: no such key; did you mean \"listen\"? (set in FILE)"],
    );
    check(
        "[grcp]\nlisten = \"127.0.0.1:1\"\n",
        &[],
        &["grcp: no such key; did you mean \"grpc\"? (set in FILE)"],
    );
    check(
        "",
        &[("EARLYBIRD_HTTP__PORT", "80")],
        &["http.port: no such key; accepted are listen, store_silence_max (set in EARLYBIRD_HTTP__PORT)"],
    );
}

#[test]
fn a_removed_setting_is_named_with_its_replacement() {
    check(
        "[cluster]\nseeds = \"node-1:7946\"\nweight = 7\n",
        &[("EARLYBIRD_STORE__FORM_MAX", "11")],
        &[
            "cluster.seeds: this setting no longer exists, remove it: nodes discover each other through the database \
             (set in FILE)",
            "store.form_max: this setting no longer exists, remove it: a node writes only the newest format, so make \
             a backup to keep a rollback possible (set in EARLYBIRD_STORE__FORM_MAX)",
        ],
    );
}

#[test]
fn a_wrong_value_is_named_with_what_is_accepted() {
    check(
        "[grpc]\nrequest_timeout = 10\n",
        &[],
        &[
            "grpc.request_timeout: 10 is not a duration with its unit, such as \"500ms\", \"10s\" or \"5m\" (set in FILE)",
        ],
    );
    check(
        "",
        &[("EARLYBIRD_GRPC__LISTEN", "localhost")],
        &[
            "grpc.listen: \"localhost\" is not an IP address and a port, such as \"127.0.0.1:50051\" or \"[::]:50051\"; port 0 picks a free port (set in EARLYBIRD_GRPC__LISTEN)",
        ],
    );
    check(
        "[log]\nformat = \"xml\"\nlevel = \"a=b=c\"\n",
        &[],
        &[
            "log.format: \"xml\" is not one of human, json (set in FILE)",
            "log.level: trace, debug, info, warn, error, off or directives such as info,earlybird=debug are accepted (set in FILE)",
        ],
    );
    check("[store]\nlanes = \"two\"\n", &[], &["store.lanes: \"two\" is not a whole number (set in FILE)"]);
    check(
        "[store]\nlane = 2\nlock_timeout = 2\nreaders = 0\n",
        &[],
        &[
            "store.lane: no such key; did you mean \"lanes\"? (set in FILE)",
            "store.lock_timeout: 2 is not a duration with its unit, such as \"500ms\", \"10s\" or \"5m\" (set in FILE)",
            "store.readers: 0 is out of range: 1 to 64 is accepted (set in FILE)",
        ],
    );
    check(
        "[shard]\ntick = \"3s\"\n",
        &[],
        &["shard.tick: 3s is out of range: 1ms to 100ms is accepted (set in FILE)"],
    );
    check(
        "[store]\nurl = \"mysql://x\"\n",
        &[],
        &[
            "store.url: sqlite://path/to/file and postgres://user:password@host:port/database are accepted (set in FILE)",
        ],
    );
    check("node = 3\n", &[], &["node: 3 is not a section with its keys (set in FILE)"]);
    for wrong in ["tempo:4317", "http://", "ftp://tempo", "http://tempo:4318/v1/traces"] {
        check(
            &format!("[traces]\none_call_in = 0\notlp_endpoint = {wrong:?}\n"),
            &[],
            &[
                "traces.one_call_in: 0 is out of range: 1 to 1000000000 is accepted (set in FILE)",
                "traces.otlp_endpoint: the http:// or https:// address of a receiver is accepted, such as http://tempo:4317; a path needs otlp_protocol = \"http/protobuf\" (set in FILE)",
            ],
        );
    }
    check(
        "[coupons]\nbirthday_time = \"25\"\nbirthday_zone = \"Seoul\"\n",
        &[],
        &[
            "coupons.birthday_time: a time of the day such as 09:00 is accepted (set in FILE)",
            "coupons.birthday_zone: a name of the IANA time zone database such as Asia/Seoul is accepted (set in FILE)",
        ],
    );
}

#[test]
fn all_faults_are_reported_at_once() {
    check(
        "[lane]\nflush_entries_max = 0\nflush = 1\n[grpc]\nlisten = 1\n",
        &[("EARLYBIRD_NODE__ID", "a b")],
        &[
            "grpc.listen: 1 is not an IP address and a port, such as \"127.0.0.1:50051\" or \"[::]:50051\"; port 0 picks a free port (set in FILE)",
            "lane.flush: no such key; did you mean \"flush_entries_max\"? (set in FILE)",
            "node.id: 1 to 63 letters, digits, '-', '_' and '.' are accepted (set in EARLYBIRD_NODE__ID)",
            "lane.flush_entries_max: 0 is out of range: 1 to 10000 is accepted (set in FILE)",
        ],
    );
}

#[test]
fn variable_that_looks_like_a_number_keeps_its_digits() {
    for text in ["7", "007", "1.10", "1e3", "+7"] {
        let environment =
            [("EARLYBIRD_AUTH__AUDIENCE", text), ("EARLYBIRD_GRPC__STREAMS_PER_CONNECTION_MAX", "0100")];
        let config = load(&sources(&file(""), &environment)).unwrap();
        assert_eq!((config.auth.audience, config.grpc.streams_per_connection_max), (text.into(), 100));
    }
}

#[test]
fn a_file_that_is_not_there_or_not_toml_is_named() {
    for (text, start, cause) in [
        ("[grpc\n", "line 1: ", "unclosed table"),
        ("[payments.toss]\nsecret_key = \"test_sk_hidden\n", "line 2: secret_key: ", "closing quote"),
        ("[payments.toss]\nsecret_key = test_sk_hidden\n", "line 2: secret_key: ", "text in quotes"),
        ("[payments.toss]\nsecret_key \"test_sk_hidden==\"\n", "line 2: ", "write each line"),
        ("[grpc]\nlisten = 127.0.0.1:5000\n", "line 2: listen: ", "text in quotes"),
        ("```toml\n[grpc]\n```\n", "line 1: ", "remove the ``` lines"),
    ] {
        let said = load(&sources(&file(text), &[])).unwrap_err().to_string();
        assert!(said.starts_with(start) && said.contains(cause) && !said.contains("hidden"), "{said}");
    }
    let missing = Sources { file: Some("no/such/file.toml".into()), ..Sources::default() };
    let error = load(&missing).unwrap_err().to_string();
    assert!(error.contains("cannot be read") && error.contains("no/such/file.toml"), "{error}");
}

#[test]
fn serving_others_unchecked_has_to_be_wanted() {
    let public = ("EARLYBIRD_GRPC__LISTEN", "0.0.0.0:50051");
    check(
        "",
        &[public],
        &[
            "grpc.listen: 0.0.0.0:50051 can be reached from other machines, and callers are not authenticated: set auth.enabled, \
         or accept that with auth.allow_insecure = true (--insecure) (set in EARLYBIRD_GRPC__LISTEN)",
        ],
    );
    let file = file("");
    load(&sources(&file, &[public, ("EARLYBIRD_AUTH__ALLOW_INSECURE", "true")])).unwrap();
    // A page that leads browsers of this machine here would be trusted where everybody is.
    let console = "console.listen: needs auth.enabled, unless this and grpc.listen are loopback addresses (set in FILE)";
    check("[console]\nlisten = \"0.0.0.0:8081\"\n", &[], &[console]);
    check(
        "[console]\nlisten = \"127.0.0.1:8081\"\n",
        &[public, ("EARLYBIRD_AUTH__ALLOW_INSECURE", "true")],
        &[console],
    );
    load(&sources(&self::file("[console]\nlisten = \"127.0.0.1:8081\"\n"), &[])).unwrap();
    load(&sources(&self::file("[auth]\nenabled = true\n[tls]\nallow_plaintext = true\n"), &[public]))
        .unwrap();
    check(
        "[auth]\nenabled = true\nissuer = \"login\"\n",
        &[],
        &[
            "auth.audience: is needed when auth.enabled is true",
            "auth.enabled: needs auth.discovery, auth.jwks_url, auth.jwks_file or auth.hs256_secret_file (set in FILE)",
        ],
    );
}

#[test]
fn certificates_and_addresses_must_fit() {
    check(
        "[tls]\ncert_file = \"a\"\nclient_auth = \"required\"\n",
        &[],
        &[
            "tls.key_file: is needed: tls.cert_file and tls.key_file must be set together",
            "tls.ca_file: is needed unless tls.client_auth is \"off\"",
        ],
    );
    check(
        "[tls]\nkey_file = \"a\"\nca_file = \"b\"\nclient_auth = \"optional\"\n",
        &[],
        &[
            "tls.cert_file: is needed: tls.cert_file and tls.key_file must be set together",
            "tls.client_auth: needs tls.cert_file: client certificates require TLS (set in FILE)",
        ],
    );
    let node = "[store]\nurl = \"postgres://db/seats\"\n[cluster]\nkey_file = \"k\"\n";
    let pair = "[tls]\ncert_file = \"a\"\nkey_file = \"b\"\n";
    let address = |scheme: &str| format!("{node}address = \"{scheme}://a:1\"\n");
    check(
        &address("https"),
        &[],
        &["cluster.address: begins with https://, which needs tls.cert_file (set in FILE)"],
    );
    check(
        &format!("{}{pair}", address("http")),
        &[],
        &["cluster.address: must begin with https://, since tls.cert_file is set (set in FILE)"],
    );
    check(
        &format!("{}{pair}", address("https")),
        &[],
        &[
            "tls.ca_file: is needed with https:// in cluster.address: nodes use it to verify each other's certificates",
        ],
    );
    let encrypted = file(&format!("{}{pair}ca_file = \"c\"\n", address("https")));
    load(&sources(&encrypted, &[])).unwrap();
}

#[test]
fn certificates_alone_make_no_administrators() {
    let certificates =
        "[tls]\ncert_file = \"a\"\nkey_file = \"b\"\nca_file = \"c\"\nclient_auth = \"required\"\n";
    let public = ("EARLYBIRD_GRPC__LISTEN", "0.0.0.0:50051");
    check(
        certificates,
        &[public],
        &[
            "grpc.listen: 0.0.0.0:50051 can be reached from other machines, and any client with a certificate may call every method, \
         including refunds: set auth.enabled, or accept that with auth.allow_insecure = true (--insecure) (set in EARLYBIRD_GRPC__LISTEN)",
        ],
    );
    let tokens = "[auth]\nenabled = true\nissuer = \"i\"\naudience = \"a\"\njwks_file = \"j\"\n\
                  role_names.admin = \"a\"\n";
    load(&sources(&file(&format!("{certificates}{tokens}")), &[public])).unwrap();
}

#[test]
fn the_shown_configuration_reads_back() {
    let config = Config::default();
    let file = file(&config.to_toml().unwrap());
    assert_eq!(load(&sources(&file, &[])).unwrap(), config);
}

#[test]
fn public_url_of_the_browser_port_has_no_path() {
    for wrong in ["seats.example", "https://seats.example/door", "ftp://seats.example", ""] {
        let file = file(&format!("[browsers]\npublic_url = \"{wrong}\""));
        let faults = load(&sources(&file, &[])).unwrap_err().faults;
        assert!(faults[0].to_string().starts_with("browsers.public_url: "), "{wrong}");
    }
}

#[test]
fn wrong_settings_of_stripe_are_named() {
    for (settings, key) in [
        ("", "payments.stripe.secret_key_file: is needed"),
        ("payment_methods = []", "payments.stripe.payment_methods: must name"),
        (
            "payment_methods = [\"sepa_debit\"]",
            "payments.stripe.payment_methods: \"sepa_debit\" is not supported",
        ),
        ("payment_methods = [\"Apple Pay\"]", "payments.stripe.payment_methods: \"Apple Pay\" is not one of"),
        ("action_timeout = \"2h\"", "payments.stripe.action_timeout"),
        ("payments_per_second_max = 0", "payments.stripe.payments_per_second_max"),
        (
            "organiser_webhook_secret_files.blue = \"x\"",
            "payments.stripe.organiser_webhook_secret_files.blue",
        ),
    ] {
        let file = file(&format!("[payments]\ngateway = \"stripe\"\n[payments.stripe]\n{settings}"));
        let faults = load(&sources(&file, &[])).unwrap_err().faults;
        assert!(faults.iter().any(|fault| fault.to_string().starts_with(key)), "{settings}: {faults:?}");
    }
}
