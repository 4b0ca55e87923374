//! No fault of the mail server, the node or the input loses a message.

use serde_json::json;

use super::{ANN, CARMEN, Theatre, text_of};
use crate::chaos::eventually;
use crate::released::calls::{buy, hold};
use crate::tls::authority::Authority;

#[tokio::test]
async fn outage_delays_no_sale_and_an_offer_overtakes_the_backlog() {
    const ORDERS: u32 = 40;
    let Some(mut theatre) = Theatre::open_unreachable(&[("CONNECTIONS", "1")]).await else { return };
    for seat in 2..2 + ORDERS {
        theatre.buy_as(&format!("fan{seat}@example.com"), seat).await;
    }
    for (buyer, seat) in [("ann", 0), ("late", 1)] {
        theatre.update_contact(json!({"buyer_id": buyer, "email": format!("{buyer}@example.com")})).await;
        let held = hold(&theatre.server, CARMEN, "bob", seat).await;
        theatre
            .call("Waitlist/JoinWaitlist", json!({"performance": CARMEN, "buyer_id": buyer, "seat": seat}))
            .await;
        theatre.call("Seating/ReleaseHold", json!({"name": held["name"], "buyer_id": "bob"})).await;
    }
    let offer = &theatre.call("Contacts/ListBuyerClaims", json!({"buyer_id": "late"})).await["holds"][0];
    theatre.call("Seating/ReleaseHold", json!({"name": offer["name"], "buyer_id": "late"})).await;
    theatre.wait_for_state("ann", "OFFER", "WAITING").await;
    eventually("the backlog is measured", async || {
        let (_, metrics) = theatre.server.get("/metrics").await;
        let waiting: f64 =
            metrics.lines().find_map(|line| line.strip_prefix("earlybird_mail_waiting "))?.parse().ok()?;
        (waiting > f64::from(ORDERS)).then_some(())
    })
    .await;

    // A planned stop leaves no lease, and the new process does not wait out the pause of the outage.
    theatre.server.sigterm();
    theatre.server.ended().await;
    theatre.inbox.start(&[]).await;
    theatre.server.restart().await;
    let first = eventually("mail arrives", async || theatre.inbox.unread.lock().first().cloned()).await;
    assert_eq!(first.recipients, [ANN]);
    for seat in 2..2 + ORDERS {
        theatre.inbox.take(&format!("fan{seat}@example.com"), "Your booking").await;
    }
    assert_eq!(theatre.wait_for_state("late", "OFFER", "DROPPED").await["answer"], "the offer has ended");
}

#[tokio::test]
async fn refused_and_greylisted_addresses_delay_no_other() {
    let Some(theatre) = Theatre::open().await else { return };
    for (seat, email) in (0..).zip(["gone@example.com", "grey@example.com", ANN]) {
        theatre.buy_as(email, seat).await;
    }
    theatre.inbox.take(ANN, "Your booking").await;
    let failed = theatre.wait_for_state("gone", "CONFIRMATION", "FAILED").await;
    assert_eq!(failed["answer"], "550 5.1.1 (address) is unknown");
    assert_eq!(theatre.wait_for_state("grey", "CONFIRMATION", "SENT").await["tries"], 2);

    theatre.update_contact(json!({"buyer_id": "gone", "email": "found@example.com"})).await;
    theatre.call("Mail/ResendMail", json!({"name": failed["name"]})).await;
    theatre.inbox.take("found@example.com", "Your booking").await;
    assert!(!theatre.server.log().contains("@example.com"), "{}", theatre.server.log());
}

#[tokio::test]
async fn duplicate_after_a_silent_server_or_a_kill_has_the_same_message_id() {
    let Some(mut theatre) = Theatre::open_unreachable(&[("TIMEOUT", "2s")]).await else { return };
    theatre.inbox.start(&[]).await;
    for (seat, email, kills) in [(0, "silent@slow.example", false), (1, "silent@killed.example", true)] {
        theatre.buy_as(email, seat).await;
        let first = theatre.inbox.take(email, "Your booking").await;
        if kills {
            theatre.server.kill9().await;
            theatre.server.restart().await;
        }
        assert_eq!(
            theatre.inbox.take(email, "Your booking").await.headers["message-id"],
            first.headers["message-id"]
        );
        theatre.wait_until_idle().await;
    }
}

#[tokio::test]
async fn erased_buyer_gets_no_waiting_mail() {
    let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
    let order = theatre.buy_as(ANN, 0).await;
    theatre.call("Orders/RefundOrder", json!({"name": order["name"]})).await;
    theatre.wait_for_state("ann", "REFUND", "WAITING").await;
    let job =
        theatre.call("Jobs/StartJob", json!({"kind": "buyer-erasure", "arguments": {"buyer": "ann"}})).await;
    eventually("the buyer is erased", async || {
        (theatre.call("Jobs/GetJob", json!({"name": job["name"]})).await["state"] == "SUCCEEDED")
            .then_some(())
    })
    .await;
    theatre.inbox.start(&[]).await;
    theatre.buy_as("bob@example.com", 1).await;
    theatre.inbox.take("bob@example.com", "Your booking").await;
    theatre.wait_until_idle().await;
    theatre.inbox.assert_empty();
    assert_eq!(
        theatre.refusal_of("Contacts/GetContact", json!({"buyer_id": "ann"})).await,
        "CONTACT_NOT_FOUND"
    );
}

#[tokio::test]
async fn names_stay_text_in_headers_and_bodies() {
    let Some(theatre) = Theatre::open().await else { return };
    let names = [
        ("Kim\r\nBcc: eve@example.com", "Kim Bcc: eve@example.com"),
        ("<img src=x> \"&\", {{ 7 * 7 }}", "<img src=x> \"&\", {{ 7 * 7 }}"),
        ("\u{202e}שרה כהן", "\u{2068}שרה כהן\u{2069}"),
        ("=?utf-8?q?a=0D=0ABcc:_eve?=", "=?utf-8?q?a=0D=0ABcc:_eve?="),
    ];
    for (seat, (typed, shown)) in (0..).zip(names) {
        theatre.update_contact(json!({"buyer_id": "ann", "name": typed, "email": ANN})).await;
        buy(&theatre.server, CARMEN, "ann", seat).await;
        let mail = theatre.inbox.take(ANN, "Your booking").await;
        mail.assert_says(&[&format!("Hello {shown},")]);
        assert!(!mail.headers.contains_key("bcc") && !mail.html.contains("<img"), "{mail:?}");
        assert!(
            mail.headers["to"].ends_with(" <ann@example.com>") && !mail.headers["to"].contains('\n'),
            "{mail:?}"
        );
    }
}

#[tokio::test]
async fn internationalised_address_needs_smtputf8_only_for_its_local_part() {
    for flags in [&[][..], &["--ascii-only"]] {
        let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
        theatre.inbox.start(flags).await;
        theatre.buy_as("kim@예시.한국", 0).await;
        theatre.inbox.take("kim@xn--vv4b11d.xn--3e0b707e", "Your booking").await;
        theatre.buy_as("민지@example.com", 1).await;
        if flags.is_empty() {
            theatre.inbox.take("민지@example.com", "Your booking").await;
        } else {
            let failed = theatre.wait_for_state("민지", "CONFIRMATION", "FAILED").await;
            assert!(text_of(&failed["answer"]).contains("SMTPUTF8"), "{failed}");
        }
    }
}

#[tokio::test]
async fn tls_verifies_the_server_and_the_password_is_checked() {
    let (files, foreign) = (Authority::new().issue(), Authority::new().issue());
    files.write("password", "\u{feff}open sesame\r\n");
    files.write("wrong", "close sesame");
    let (starttls, implicit) = ("smtp://box%40hall@ADDRESS?tls=required", "smtps://box%40hall@ADDRESS");
    for (url, tls, authority, password, answer) in [
        (starttls, "starttls", &files, "password", "250 Queued"),
        (implicit, "implicit", &files, "password", "250 Queued"),
        (starttls, "starttls", &files, "wrong", "535"),
        (starttls, "starttls", &foreign, "password", "certificate"),
        (implicit, "implicit", &foreign, "password", "certificate"),
        (starttls, "", &files, "password", "STARTTLS"),
    ] {
        let (ca, password) = (authority.path("ca.crt"), files.path(password));
        let settings = [("SMTP_URL", url), ("CA_FILE", &ca), ("PASSWORD_FILE", &password)];
        let Some(mut theatre) = Theatre::open_unreachable(&settings).await else { return };
        let flags = ["--password", "open sesame", "--certificates", &files.path(""), "--tls", tls];
        theatre.inbox.start(if tls.is_empty() { &flags[..2] } else { &flags }).await;
        let sent = theatre.call("Mail/SendTestMail", json!({"email": ANN})).await;
        assert!(text_of(&sent["answer"]).contains(answer), "{url}: {sent}");
        assert_eq!(sent["accepted"], answer.starts_with("250"));
    }
}
