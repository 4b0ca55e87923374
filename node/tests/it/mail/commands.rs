//! `earlybirdctl` for contacts, mail and PDF tickets.

use serde_json::json;

use super::{ANN, CARMEN, Theatre, text_of};
use crate::support::workspace_program;

impl Theatre {
    /// The output of a command that succeeds. `|` separates its arguments.
    pub(super) async fn run_ctl(&self, arguments: &str) -> String {
        let mut command = workspace_program("earlybirdctl");
        command.current_dir(self.server.file("")).args([
            "--endpoint",
            &format!("http://{}", self.server.grpc()),
            "--yes",
        ]);
        let output = command.args(arguments.split('|')).output().await.expect("it starts");
        assert!(output.status.success(), "{arguments}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("text")
    }

    pub(super) async fn assert_prints(&self, arguments: &str, parts: &[&str]) {
        let printed = self.run_ctl(arguments).await;
        assert!(parts.iter().all(|part| printed.contains(part)), "{arguments}: {parts:?} in\n{printed}");
    }
}

#[tokio::test]
async fn find_gives_a_script_no_order_of_another_buyer() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.buy_as("user-12@example.com", 0).await;
    assert_eq!(theatre.run_ctl("find|user-1|--output|json").await.trim(), "[]");
    for arguments in ["find|user-12|--output|json", "find|user-1|--output|json|--search", "find|user-1"] {
        theatre.assert_prints(arguments, &["user-12"]).await;
    }
}

#[tokio::test]
async fn buyer_id_that_looks_like_an_order_is_found() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.run_ctl("sell|carmen|--seat|A/1|--cash|--buyer|shop/7").await;
    theatre.assert_prints("find|shop/7|--output|json", &["shop/7"]).await;
}

#[tokio::test]
async fn counter_sale_has_a_name_that_every_list_shows() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.run_ctl("sell|carmen|--seat|A/1|--cash|--buyer|ann|--name|=Ann Müller|--email|ann@example.com|--phone|010 1234 5678").await;
    theatre.inbox.take(ANN, "Your booking").await;
    let order = theatre.call("Orders/GetOrder", json!({"name": "performances/carmen/orders/1"})).await;
    let reference = text_of(&order["booking_reference"]);
    theatre.assert_prints("door|list|carmen", &["'=Ann Müller", reference]).await;
    for text in ["muller", "1234 5678", reference] {
        theatre.assert_prints(&format!("orders|--search|{text}"), &["Ann Müller", reference]).await;
        theatre.assert_prints(&format!("contacts|search|{text}"), &["Ann Müller", ANN]).await;
        theatre.assert_prints(&format!("find|{text}"), &["ann"]).await;
    }
    theatre.run_ctl("tickets|pdf|carmen/1").await;
    assert!(
        std::fs::read(theatre.server.file(&format!("tickets-{reference}.pdf")))
            .expect("a file")
            .starts_with(b"%PDF")
    );
    theatre.assert_prints("contacts|export|ann", &[ANN, reference]).await;
}

#[tokio::test]
async fn refused_address_of_an_order_is_shown_and_corrected() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre
        .run_ctl("sell|carmen|--seat|A/1|--cash|--buyer|ann|--name|Zq;=1+2|--email|gone@example.com")
        .await;
    theatre.wait_for_state("ann", "CONFIRMATION", "FAILED").await;
    theatre.assert_prints("contacts|show|carmen/1", &["gone@example.com"]).await;
    theatre.run_ctl("contacts|correct|carmen/1|--email|ann@example.com|--reissue").await;
    assert!(theatre.inbox.take(ANN, "Your booking").await.read_file(".pdf").is_some());
    theatre.assert_prints("door|list|carmen", &["Zq;'=1+2"]).await;
}

#[tokio::test]
async fn recipient_is_found_by_name_and_the_ticket_taken_back() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.update_performance("transferPolicy", json!({"transfer_policy": {}})).await;
    let order = theatre.buy_as(ANN, 0).await;
    let link = theatre
        .call("Tickets/TransferTicket", json!({"order": order["name"], "buyer_id": "ann", "seats": [0]}))
        .await;
    let request = json!({"performance": CARMEN, "token": link["token"], "buyer_id": "eve", "contact": {"name": "Stranger"}});
    theatre.call("Tickets/AcceptTransfer", request).await;
    theatre.assert_prints("orders|--search|stranger", &["carmen/1"]).await;
    theatre.run_ctl("contacts|take-back|carmen/1|--recipient|eve").await;
    assert_eq!(
        theatre.call("Tickets/ListTickets", json!({"parent": CARMEN})).await["tickets"][0]["buyer_id"],
        "ann"
    );
}

#[tokio::test]
async fn mail_is_listed_previewed_resent_and_tested() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.buy_as(ANN, 0).await;
    let first = theatre.inbox.take(ANN, "Your booking").await;
    let message = theatre.wait_for_state("ann", "CONFIRMATION", "SENT").await;
    let name = text_of(&message["name"]).replace("performances/", "");
    theatre.assert_prints("mail|list|carmen|--state|sent", &[&name, "250 Queued"]).await;
    theatre
        .assert_prints(
            &format!("mail|preview|{name}"),
            &["To: ann@example.com", "Attached: tickets-", &first.text],
        )
        .await;

    theatre.run_ctl("contacts|update|ann|--language|ko").await;
    theatre.run_ctl(&format!("mail|resend|{name}")).await;
    assert_ne!(theatre.inbox.take(ANN, "예매 완료").await.headers["message-id"], first.headers["message-id"]);
    theatre.run_ctl("mail|announce|carmen|--subject|Doors|--text|At six.").await;
    theatre.inbox.take(ANN, "Doors").await;
    theatre.assert_prints("mail|test|ann@example.com", &["accepted: 250"]).await;
    assert!(theatre.inbox.take(ANN, "Test message").await.read_file(".pdf").is_some());
}

#[tokio::test]
async fn member_list_has_contacts_and_a_request_for_erasure_is_confirmed() {
    let Some(theatre) = Theatre::open_unreachable(&[]).await else { return };
    let list = "\u{feff}회원번호;등급;성명;E-Mail;휴대폰\r\nann;vip;김민지;ann@example.com;010-1234-5678\r\nbob;;Bob;;\r\n";
    std::fs::write(theatre.server.file("members.csv"), list).expect("a file");
    theatre.assert_prints("members|import|members.csv", &["2 written"]).await;
    theatre.assert_prints("contacts|search", &["김민지", ANN, "010-1234-5678", "Bob"]).await;

    for buyer in ["ann", "bob"] {
        theatre.call("Contacts/RequestErasure", json!({"buyer_id": buyer})).await;
    }
    theatre.assert_prints("contacts|requests", &["ann", "bob"]).await;
    theatre.run_ctl("contacts|erase|ann|--wait").await;
    theatre.run_ctl("contacts|dismiss|bob").await;
    assert_eq!(theatre.call("Contacts/ListErasureRequests", json!({})).await["erasure_requests"], json!([]));
    assert!(!theatre.run_ctl("contacts|search").await.contains(ANN));
}
