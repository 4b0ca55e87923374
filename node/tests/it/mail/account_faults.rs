//! A mail server that refuses or throttles the whole account.

use serde_json::json;

use super::{ANN, CARMEN, Theatre};
use crate::chaos::eventually;
use crate::doctor::check;

#[tokio::test]
async fn refused_account_makes_mail_wait_as_a_backlog() {
    let refusals = [
        "550 5.4.5 Daily user sending limit exceeded",
        "554 Message rejected",
        "454 4.7.1 Relay access denied",
    ];
    futures::future::join_all(refusals.map(async |refusal| {
        let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
        theatre.inbox.start(&["--refuse", refusal]).await;
        theatre.buy_as(ANN, 0).await;
        eventually("a warning", async || theatre.server.log().contains(refusal).then_some(())).await;
        eventually("a backlog", async || {
            (theatre.server.metric("earlybird_mail_oldest_seconds").await > 1.0).then_some(())
        })
        .await;
        if refusal.contains("Relay") {
            let settings =
                format!("mail = {{ smtp_url = 'smtp://{}', from = 'a@example.com' }}", theatre.inbox.address);
            check(&settings, 1, &["PROBLEM mail", refusal]).await;
        }
        theatre.inbox.start(&[]).await;
        theatre.inbox.take(ANN, "Your booking").await;
    }))
    .await;
}

#[tokio::test]
async fn one_command_resends_all_that_failed() {
    let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.inbox.start(&["--refuse", "552 5.3.4 Message too big"]).await;
    for (seat, buyer) in [(0, "ann"), (1, "bob")] {
        theatre.buy_as(&format!("{buyer}@example.com"), seat).await;
        theatre.wait_for_state(buyer, "CONFIRMATION", "FAILED").await;
    }
    theatre.inbox.start(&[]).await;
    theatre.assert_prints("mail|resend-failed", &["wait again: 2"]).await;
    theatre.inbox.take(ANN, "Your booking").await;
    theatre.inbox.take("bob@example.com", "Your booking").await;
}

/// Confirms reservations behind a server that takes three messages a second. Returns the share of that rate, and the uploads.
async fn send_throttled(settings: &[(&str, &str)]) -> Option<(f64, u32)> {
    let mut theatre = Theatre::open_unreachable(settings).await?;
    let tomorrow = (jiff::Timestamp::now() + std::time::Duration::from_secs(86_400)).to_string();
    theatre.inbox.start(&["--rate", "3"]).await;

    for seat in 0..90 {
        let (buyer, contact) = (format!("fan{seat}"), json!({"email": format!("fan{seat}@example.com")}));
        theatre.call("BoxOffice/CreateLongHold", json!({"performance": CARMEN, "buyer_id": buyer, "seats": [seat], "expire_time": tomorrow, "contact": contact})).await;
    }
    let mut arrived = Vec::new();
    for seat in 0..90 {
        arrived.push(theatre.inbox.take(&format!("fan{seat}@example.com"), "Your reservation").await);
    }
    arrived.sort_by_key(|mail| mail.uploads);
    // The first three need not wait.
    let (first, last) = (&arrived[2], &arrived[89]);
    let share = 87.0 / (last.at_s - first.at_s) / 3.0;
    println!(
        "{settings:?}: {share:.2} of the rate, {} uploads, {} connections",
        last.uploads, last.connections
    );
    assert!(last.connections <= 8, "{}", last.connections);
    Some((share, last.uploads))
}

#[tokio::test]
async fn mail_leaves_at_the_rate_of_a_throttling_server() {
    let (found, set) =
        tokio::join!(send_throttled(&[]), send_throttled(&[("MESSAGES_PER_MINUTE_MAX", "174")]));
    for (share, uploads) in found.into_iter().chain(set) {
        // A stall of the machine costs rate. The test of the pace requires 0.9, on a clock of its own.
        assert!(share >= 0.7 && uploads < 180, "{share} {uploads}");
    }
}
