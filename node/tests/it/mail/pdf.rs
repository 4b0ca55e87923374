//! PDF tickets, as other programs read them.

use std::process::Command;

use data_encoding::BASE64;
use serde_json::json;
use tempfile::TempDir;
use uuid::Uuid;

use super::{ANN, CARMEN, TITLE, Theatre, column_of, text_of};
use crate::chaos::skips_without;
use crate::released::calls::buy;

/// The text of a file, and the QR code of each page. None if the test is left out.
pub(super) fn read_tickets(pdf: &[u8]) -> Option<(String, Vec<String>)> {
    let has_tools = ["pdftoppm", "zbarimg"].iter().all(|tool| Command::new(tool).arg("-h").output().is_ok());
    if skips_without("pdftoppm and zbarimg", has_tools) {
        return None;
    }
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("tickets.pdf"), pdf).expect("a file");
    let run = |script: &str| {
        let output =
            Command::new("sh").args(["-c", script]).current_dir(&folder).output().expect("it starts");
        assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("text")
    };
    let codes = run(
        "pdftoppm -r 150 -png tickets.pdf page && zbarimg --quiet --raw -Sdisable -Sqrcode.enable page-*.png",
    );
    Some((run("pdftotext tickets.pdf -"), codes.lines().map(String::from).collect()))
}

#[tokio::test]
async fn mailed_ticket_has_korean_and_accented_text_and_enters() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre
        .update_contact(
            json!({"buyer_id": "ann", "name": "김민지 Müller", "email": ANN, "language": "ko-KR"}),
        )
        .await;
    let order = buy(&theatre.server, CARMEN, "ann", 4).await;
    let reference = text_of(&order["booking_reference"]);

    let pdf = theatre.inbox.take(ANN, "[예매 완료]").await.read_file(".pdf").expect("tickets");
    let fetched = theatre.call("Tickets/GetTicketsPdf", json!({"order": order["name"]})).await;
    let file_name = format!("tickets-{reference}.pdf");
    assert_eq!(
        fetched,
        json!({"content": BASE64.encode(&pdf), "file_name": file_name, "missing_scripts": []})
    );

    let Some((text, codes)) = read_tickets(&pdf) else { return };
    for part in [
        TITLE,
        "Théâtre",
        "2100년 1월 1일(금) 오후 7:30",
        "Floor A열 5번",
        "김민지 Müller",
        reference,
        "50,000원",
    ] {
        assert!(text.contains(part), "{part:?} is not in:\n{text}");
    }
    let scans: Vec<_> =
        codes.iter().map(|code| json!({"id": Uuid::new_v4().to_string(), "code": code})).collect();
    let checked = theatre.call("CheckIns/CheckIn", json!({"performance": CARMEN, "scans": scans})).await;
    assert_eq!(column_of(&checked["scans"], "verdict"), json!(["VALID"]));

    theatre.call("Orders/RefundOrder", json!({"name": order["name"]})).await;
    assert_eq!(
        theatre.refusal_of("Tickets/GetTicketsPdf", json!({"order": order["name"]})).await,
        "TICKET_NOT_FOUND"
    );
}
