//! The program `stripe-sim`: see `stripe-sim --help`.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{CommandFactory as _, Parser};
use provider_sim::{FaultArguments, LatencyArguments, WebhookArguments, serve_until_signal, to_milliseconds};
use stripe_sim::{Account, Behaviour, Options, SECRET_KEY, Simulator, WEBHOOK_SECRET};

/// A simulator of Stripe: it confirms and refunds payment intents, injects faults, and keeps a ledger in memory.
///
/// Point a shop's base URL at it. Every id that begins with `ctoken_` is a confirmation token. It can select an outcome:
/// `ctoken_sim.decline.x` is declined, `ctoken_sim.action.x` needs 3-D Secure, `ctoken_sim.redirect.x` needs a redirect,
/// `ctoken_sim.dispute.x` is disputed, `ctoken_sim.refund-fails-500.x` fails a refund 500 ms after it has succeeded, and
/// `ctoken_sim.confirm-error-done.x` succeeds although its confirmation gets a 500.
///
/// A buyer completes or abandons an action on the page `/sim/actions/{intent}`. `GET /sim/ledger` returns the ledger, and `GET /sim/counts`
/// counts calls and faults. `GET` and `PATCH /sim/behaviour` read and change the behaviour below. `POST /sim/refunds/{refund}/fail` fails a
/// refund, and `POST /sim/intents/{intent}/dispute/{status}` opens a dispute or ends it as `won` or `lost`.
///
/// The behaviour also has faults of the set-up: `is_inactive`, `forbidden` with a list such as `["create", "refund"]`, and `lacks_funds`,
/// which holds refunds until `POST /sim/top-up`. `ctoken_sim.foreign.x` is a token of another account or mode.
#[derive(Debug, Parser)]
#[command(name = "stripe-sim", version)]
struct Arguments {
    /// Listen address; port 0 picks a free port
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "127.0.0.1:8091")]
    listen: SocketAddr,
    /// Secret key that clients must send
    #[arg(long, value_name = "KEY", default_value = SECRET_KEY, env = "STRIPE_SIM_SECRET_KEY", hide_env_values = true)]
    secret_key: String,
    /// Secret that webhooks are signed with
    #[arg(long, value_name = "SECRET", default_value = WEBHOOK_SECRET, env = "STRIPE_SIM_WEBHOOK_SECRET", hide_env_values = true)]
    webhook_secret: String,
    /// Writes the address and the process id to this file as JSON when the simulator is listening
    #[arg(long, value_name = "FILE")]
    ready_file: Option<PathBuf>,
    /// Random seed: the same tokens get the same faults
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Calls per second that each endpoint accepts; all together accept four times as many. 0 for no limit
    #[arg(long, value_name = "NUMBER", default_value_t = 25)]
    rate: u32,
    #[command(flatten)]
    latency: LatencyArguments,
    #[command(flatten)]
    faults: FaultArguments,
    /// Confirmations that need 3-D Secure. A simulated buyer completes it within --action-time
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    action: f64,
    /// Actions of --action that nobody completes
    #[arg(long, value_name = "SHARE", default_value_t = 0.0)]
    abandon: f64,
    /// Longest time that a simulated buyer needs for an action
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, default_value = "2s")]
    action_time: Duration,
    /// How long a 500 stays stored under its idempotency key
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, default_value = "24h")]
    errors_last: Duration,
    #[command(flatten)]
    webhooks: WebhookArguments,
}

fn main() -> ExitCode {
    if let Some(code) = earlybird_manuals::generate_if_asked(Arguments::command) {
        return code;
    }
    provider_sim::run_program("stripe-sim", serve(Arguments::parse()))
}

/// Serves until SIGTERM or SIGINT, and then prints the totals.
async fn serve(arguments: Arguments) -> anyhow::Result<()> {
    let behaviour = Behaviour {
        latency_median_ms: arguments.latency.median.as_secs_f64() * 1_000.0,
        latency_sigma: arguments.latency.sigma,
        shares: arguments.faults.shares(),
        find_error: arguments.faults.find_error,
        late_refund_ms_max: to_milliseconds(arguments.faults.late_refund),
        action: arguments.action,
        abandon: arguments.abandon,
        action_ms_max: to_milliseconds(arguments.action_time),
        calls_per_second_max: arguments.rate,
        errors_last_ms: to_milliseconds(arguments.errors_last),
        webhooks: arguments.webhooks.behaviour(),
        ..Behaviour::default()
    };
    let Arguments { secret_key, webhook_secret, seed, .. } = arguments;
    let simulator =
        Simulator::start(arguments.listen, Options { secret_key, webhook_secret, seed, behaviour }).await?;
    serve_until_signal("Stripe", simulator.address(), arguments.ready_file.as_deref()).await?;
    println!("{}", serde_json::to_string(&simulator.provider().read(Account::list_books).totals)?);
    Ok(())
}
