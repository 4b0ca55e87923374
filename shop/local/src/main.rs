//! `make shop`: a node, a payment simulator, a mailbox, events to sell and the shop, all on this machine.
//!
//! ```text
//! local-shop [SEATING_PLAN]...
//! local-shop --apply-samples NODE_URL SHOP_URL FOLDER      only puts the sample sale files on sale
//! ```

mod concerts;
mod mailbox;
mod programs;
mod samples;

use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use earlybird_shop::node::NodeClient;
use earlybird_shop::settings::{Settings, SignInRule, Simulator};
use earlybird_shop::{ShopServer, run_runtime, wait_for_stop};
use serde_json::json;

use programs::{CHECKOUT, Program};

fn main() -> ExitCode {
    run_runtime(run_command())
}

async fn run_command() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let outcome = match arguments.as_slice() {
        [flag, node, shop, folder] if flag == "--apply-samples" => {
            samples::apply_samples(node, shop, Path::new(folder)).await.map(|codes| println!("{codes}"))
        }
        plans => run(plans).await,
    };
    outcome.inspect_err(|error| eprintln!("{error:#}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn read_variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

async fn run(plans: &[String]) -> anyhow::Result<()> {
    let folder: PathBuf = Path::new(CHECKOUT).join("target/shop");
    drop(std::fs::remove_dir_all(&folder));
    // The folder gets the shop's secret and the node's database.
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(&folder)?;
    let port: u16 = read_variable("PORT")
        .map_or(Ok(8000), |port| port.parse())
        .map_err(|_| anyhow::anyhow!("PORT must be a port number"))?;
    let url = format!("http://127.0.0.1:{port}");
    let (simulator, gateway) = if read_variable("STRIPE").is_some() {
        (Simulator::Stripe, "stripe")
    } else {
        (Simulator::Toss, "toss")
    };
    let (smtp, mail_page) = mailbox::open_mailbox().await?;
    let provider = Program::start(
        &format!("{gateway}-sim"),
        &["--listen", "127.0.0.1:0"],
        &[("RUST_LOG", "error".into())],
        &folder,
    )
    .await?;
    let origins: Vec<String> = [url.clone()].into_iter().chain(read_variable("ORIGIN")).collect();
    let variables = [
        ("EARLYBIRD_LOG__LEVEL", "error".into()),
        ("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0".into()),
        ("EARLYBIRD_BROWSERS__ORIGINS", json!(origins).to_string()),
        ("EARLYBIRD_CONSOLE__LISTEN", "127.0.0.1:0".into()),
        ("EARLYBIRD_MAIL__SMTP_URL", format!("smtp://{smtp}")),
        ("EARLYBIRD_MAIL__FROM", "Box office <tickets@example.com>".into()),
        ("EARLYBIRD_MAIL__PERFORMANCE_URL", format!("{url}/performances/{{performance}}")),
        ("EARLYBIRD_MAIL__TRANSFER_URL", format!("{url}/performances/{{performance}}/transfers/{{token}}")),
        ("EARLYBIRD_MAIL__BALLOT_URL", format!("{url}/ballots/{{ballot}}")),
        ("EARLYBIRD_MAIL__ORDER_URL", format!("{url}/{{order}}?key={{key}}")),
        ("EARLYBIRD_PAYMENTS__GATEWAY", gateway.into()),
        // The shop's simulated bank settles the currencies that the provider does not charge.
        ("EARLYBIRD_PAYMENTS__OWN_SERVICE", "true".into()),
    ];
    let store = format!("sqlite://{}/earlybird.db", folder.display());
    let flags = ["serve", "--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--store", &store];
    let node = Program::start(
        "earlybird",
        &flags,
        &[&variables[..], &pay_through(simulator, provider.read("url"))].concat(),
        &folder,
    )
    .await?;
    let [backend, browsers, console] =
        ["grpc", "browsers", "console"].map(|port| format!("http://{}", node.read(port)));

    concerts::sell_concerts(&NodeClient::new(&backend, "")?, &url, plans).await?;
    let codes =
        if plans.is_empty() { Some(samples::apply_samples(&backend, &url, &folder).await?) } else { None };
    let secret_file = folder.join("shop.secret");
    std::fs::write(&secret_file, uuid::Uuid::new_v4().to_string())?;
    let settings = Settings {
        node: backend.clone(),
        browsers: browsers.clone(),
        port,
        sign_in: SignInRule::Optional,
        secret_file: Some(secret_file),
        files_dir: Some(Path::new(CHECKOUT).join("shop/local/files")),
        ..Settings::default()
    };
    let announce = |url: &str| {
        println!(
            "The shop is open: {url}\nWatch its sales:  {console}\nRead its mail:    http://{mail_page}"
        );
        if let Some(codes) = codes {
            println!(
                "{codes}\nWaiting room:     Encore goes on sale in two minutes. Open it before then to take part in the draw."
            );
        }
        print_hints(&browsers, &backend, plans.is_empty());
    };
    ShopServer::new(settings, Some(simulator))?.serve(announce, wait_for_stop()).await
}

fn pay_through(simulator: Simulator, url: String) -> [(&'static str, String); 3] {
    match simulator {
        Simulator::Toss => [
            ("EARLYBIRD_PAYMENTS__TOSS__BASE_URL", url),
            ("EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY", "test_sk_simulator".into()),
            // The simulator can lose its answers, and people should not wait for that.
            ("EARLYBIRD_PAYMENTS__TOSS__READ_TIMEOUT", "5s".into()),
        ],
        Simulator::Stripe => [
            ("EARLYBIRD_PAYMENTS__STRIPE__BASE_URL", url),
            ("EARLYBIRD_PAYMENTS__STRIPE__SECRET_KEY", "sk_test_simulator".into()),
            ("EARLYBIRD_PAYMENTS__STRIPE__WEBHOOK_SECRET", "whsec_simulator".into()),
        ],
    }
}

fn print_hints(browsers: &str, backend: &str, has_samples: bool) {
    let subject = if has_samples { "In the arena and the club, a" } else { "A" };
    println!("To check tickets in, open a performance in the console, select “Door”, then “Pair a scanner”.");
    println!(
        "Open the pairing link in a browser on this machine, and show its camera a ticket: printed, or photographed with your phone."
    );
    println!("To build your own page, use {browsers} from the browser and {backend} from your backend.");
    println!(
        "The prices are examples, with the first category as the most expensive. You can change them in the console."
    );
    println!(
        "{subject} released seat goes back on sale after a resale delay of up to two minutes. Until then it is shown as on hold."
    );
    println!("Press Ctrl-C to stop.");
}
