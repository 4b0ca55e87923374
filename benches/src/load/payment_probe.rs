//! Measures how long a payment waits for its commit, from outside the node.
//!
//! `BeginPayment` is answered as soon as its entry is durable, and its order has the time of the decision. The probe has a thread
//! of its own, so that another load of this process does not delay its replies.

use std::time::{Duration, SystemTime};

use anyhow::{Context as _, bail};
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::{BeginPaymentRequest, Hold};
use hdrhistogram::Histogram;
use rush::connect::{Dialer, Wire, orders};
use tokio::task::{JoinHandle, JoinSet};
use tokio_util::sync::{CancellationToken, DropGuard};
use tonic::Code;

use super::commands::{Commands, tagged};
use super::{latencies, send_all};

const EVERY: Duration = Duration::from_millis(50);
const RETRY_AFTER: Duration = Duration::from_millis(20);
const ATTEMPTS_MAX: usize = 5_000;

#[derive(Debug)]
pub struct PaymentProbe {
    stop: DropGuard,
    running: JoinHandle<anyhow::Result<Histogram<u64>>>,
}

impl PaymentProbe {
    /// Holds the first `seats` of a performance, and then begins the payment of one every 50 ms.
    ///
    /// # Errors
    /// When a seat cannot be held.
    pub async fn start(url: &str, performance: &str, seats: u32) -> anyhow::Result<Self> {
        let (urls, mut commands) = ([url.to_owned()], Commands::new(performance));
        let holds = (0..seats).map(|seat| tagged(seat.into(), Command::HoldSeats(commands.hold(vec![seat]))));
        let held = send_all(&Dialer::new(&urls, None)?.channel(0), holds).await?;
        let holds = held.into_iter().filter_map(|response| match response.result? {
            Reply::Hold(hold) => Some(hold),
            _ => None,
        });
        let stop = CancellationToken::new();
        let stopped = stop.clone();
        let running = tokio::task::spawn_blocking(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            runtime
                .block_on(async { pay_in_turn(Dialer::new(&urls, None)?.channel(0), holds, stopped).await })
        });
        Ok(Self { stop: stop.drop_guard(), running })
    }

    /// Returns the microseconds from each decision to its reply.
    ///
    /// # Errors
    /// When a payment was refused for good.
    pub async fn finish(self) -> anyhow::Result<Histogram<u64>> {
        drop(self.stop);
        self.running.await?
    }
}

async fn pay_in_turn(
    wire: Wire,
    holds: impl Iterator<Item = Hold>,
    stopped: CancellationToken,
) -> anyhow::Result<Histogram<u64>> {
    let (mut turns, mut payments, mut times) = (tokio::time::interval(EVERY), JoinSet::new(), latencies()?);
    for hold in holds.take_while(|_| !stopped.is_cancelled()) {
        turns.tick().await;
        payments.spawn(begin_payment(wire.clone(), hold));
    }
    while let Some(took) = payments.join_next().await {
        times.saturating_record(u64::try_from(took??.as_micros())?);
    }
    Ok(times)
}

async fn begin_payment(wire: Wire, hold: Hold) -> anyhow::Result<Duration> {
    let id = uuid::Uuid::new_v4().to_string();
    let request = BeginPaymentRequest {
        hold: hold.name,
        buyer_id: hold.buyer_id,
        amount_minor: hold.amount_minor,
        payment_key: id.clone(),
        request_id: id,
        ..Default::default()
    };
    for _ in 0..ATTEMPTS_MAX {
        match orders(&wire).begin_payment(request.clone()).await {
            Ok(order) => {
                let decided =
                    SystemTime::try_from(order.into_inner().create_time.context("an order has no time")?)?;
                return Ok(decided.elapsed().unwrap_or_default());
            }
            Err(status)
                if matches!(
                    status.code(),
                    Code::Unavailable | Code::DeadlineExceeded | Code::ResourceExhausted
                ) =>
            {
                tokio::time::sleep(RETRY_AFTER).await;
            }
            Err(status) => bail!("a payment was refused: {status}"),
        }
    }
    bail!("a payment failed {ATTEMPTS_MAX} times")
}
