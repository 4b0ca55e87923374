//! The command line.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use clap::Parser;
use provider_sim::{FaultArguments, LatencyArguments, WebhookArguments, serve_until_signal, to_milliseconds};
use toss_sim::{Behaviour, Options, SECRET_KEY, Simulator};

/// A simulator of Toss Payments: it captures and refunds payments, injects faults, and keeps a ledger for reconciliation.
///
/// Point a shop's base URL at it. `GET` and `PATCH /sim/behaviour` read and change the behaviour below at run time.
/// `GET /sim/ledger` returns the ledger (`?totals=true` for totals only), and `GET /sim/counts` counts calls and faults.
/// `POST /sim/down?for_ms=…` simulates an outage. `POST /sim/payments/{key}/deposit` and `/revert` make and revert a bank deposit.
/// `POST /sim/payments/{key}/refund-status/FAILED` fails the bank transfer of a refund; `PENDING` repeats it and `COMPLETED` ends it.
///
/// A payment key can also select an outcome: `sim.REJECT_CARD_PAYMENT.x` is declined, `sim.silent-done.x` is captured without a
/// reply, `sim.cancel-PROVIDER_ERROR-2.x` fails two refunds, `sim.cancel-late-500-COMMON_ERROR.x` makes a refund 500 ms after
/// its error, and `sim.virtual-account.x` waits for a deposit. Payments are in won, unless the key begins with `sim.USD.` or `sim.JPY.`.
#[derive(Debug, Parser)]
#[command(name = "toss-sim", version)]
pub(crate) struct Arguments {
    /// Listen address; port 0 picks a free port
    #[arg(long, value_name = "ADDRESS:PORT", default_value = "127.0.0.1:8090")]
    listen: SocketAddr,
    /// Secret key that clients must send; it begins with test_sk_ or live_sk_
    #[arg(long, value_name = "KEY", default_value = SECRET_KEY, env = "TOSS_SIM_SECRET_KEY", hide_env_values = true)]
    secret_key: String,
    /// File that keeps the payments across restarts; by default they are kept only in memory
    #[arg(long, value_name = "FILE")]
    ledger_file: Option<PathBuf>,
    /// Writes the address and the process id to this file as JSON when the simulator is listening
    #[arg(long, value_name = "FILE")]
    ready_file: Option<PathBuf>,
    /// Random seed: the same payment keys get the same faults
    #[arg(long, default_value_t = 1)]
    seed: u64,
    #[command(flatten)]
    time: LatencyArguments,
    #[command(flatten)]
    faults: FaultArguments,
    #[command(flatten)]
    rules: RuleArguments,
    #[command(flatten)]
    webhooks: WebhookArguments,
}

#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Rules")]
struct RuleArguments {
    /// Accepts only the first of two refunds of a payment within one second
    #[arg(long)]
    forbid_consecutive_cancels: bool,
    /// A payment that is refunded in several steps ends as `CANCELED`, instead of staying `PARTIAL_CANCELED`
    #[arg(long)]
    partial_refunds_end_cancelled: bool,
    /// Repeats an answer with a 5xx status to its idempotency key
    #[arg(long)]
    repeat_server_errors: bool,
    /// Only payments that were opened with POST /sim/sessions can be confirmed
    #[arg(long)]
    need_sessions: bool,
    /// Allows refunds of deposits without a refund account
    #[arg(long)]
    need_no_refund_account: bool,
    /// A payment stays `WAITING_FOR_DEPOSIT` after its virtual account has expired
    #[arg(long)]
    expired_accounts_keep_status: bool,
    /// Lists each issued virtual account as a transaction
    #[arg(long)]
    list_issued_accounts: bool,
    /// Time until an unconfirmed payment expires
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, default_value = "10m")]
    confirm_within: Duration,
    /// Time until an unpaid virtual account expires
    #[arg(long, value_name = "TIME", value_parser = humantime::parse_duration, default_value = "7d")]
    deposit_within: Duration,
}

/// Serves until SIGTERM or SIGINT, and then prints the totals.
pub(crate) async fn serve(arguments: Arguments) -> anyhow::Result<()> {
    let ready_file = arguments.ready_file.clone();
    let simulator = Simulator::start(arguments.options()).await?;
    serve_until_signal("Toss Payments", simulator.address(), ready_file.as_deref()).await?;
    let totals = simulator.provider().read(toss_sim::ledger::Ledger::totals);
    println!("{}", serde_json::to_string(&totals)?);
    Ok(())
}

impl Arguments {
    fn options(self) -> Options {
        let faults = &self.faults;
        let (shares, webhooks) = (faults.shares(), self.webhooks.behaviour());
        let behaviour = Behaviour {
            latency_median_ms: self.time.median.as_secs_f64() * 1_000.0,
            latency_sigma: self.time.sigma,
            shares,
            find_error: faults.find_error,
            forbids_consecutive_cancels: self.rules.forbid_consecutive_cancels,
            partial_refunds_end_cancelled: self.rules.partial_refunds_end_cancelled,
            repeats_server_errors: self.rules.repeat_server_errors,
            late_refund_ms_max: to_milliseconds(faults.late_refund),
            needs_sessions: self.rules.need_sessions,
            needs_refund_account: !self.rules.need_no_refund_account,
            expired_accounts_keep_status: self.rules.expired_accounts_keep_status,
            lists_issued_accounts: self.rules.list_issued_accounts,
            confirm_within_ms: to_milliseconds(self.rules.confirm_within),
            deposit_within_ms: to_milliseconds(self.rules.deposit_within),
            webhooks,
            ..Behaviour::default()
        };
        Options {
            listen: self.listen,
            secret_key: self.secret_key,
            ledger_file: self.ledger_file,
            seed: self.seed,
            behaviour,
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn defaults_are_settings_that_hold() {
        let options = Arguments::parse_from(["toss-sim"]).options();
        assert_eq!(options.behaviour.check(), Ok(()));
        assert_eq!(options.behaviour.latency_median_ms, 50.0);
    }
}
