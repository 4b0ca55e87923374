//! `earlybirdctl` reads lists, and prints for people and spreadsheets.

use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::members_client::MembersClient;

use super::house::{House, Plan};
use super::paying::Shop;
use super::reconciling::reconcile;
use crate::support::{Server, workspace_program};

/// The exit code and the standard output.
async fn ctl(server: &Server, arguments: &[&str]) -> (Option<i32>, String) {
    let mut command = workspace_program("earlybirdctl");
    command.env_remove("EARLYBIRD_TIME_ZONE").args(["--endpoint", &format!("http://{}", server.grpc())]);
    let output = command.args(arguments).output().await.expect("it runs");
    (output.status.code(), String::from_utf8(output.stdout).expect("UTF-8"))
}

#[tokio::test]
async fn member_list_is_imported_and_wrong_rows_are_named_by_line() {
    let (shop, folder) = (Shop::open().await, tempfile::tempdir().unwrap());
    let (server, file) = (&shop.house.server, folder.path().join("members.csv"));
    let filler: String = (0..4_500).map(|number| format!("m{number};;;\r\n")).collect();
    let list = format!(
        "회원 명단\r\n\r\n회원번호;등급;생년월일;메모\r\n007; VIP ;03/04/1990;\"two\r\nlines\"\r\n;gold;;\r\n{filler}\
         bob;;2003-02-29;\r\n1.23457E+11;;;\r\neve;;2999-01-01;\r\n"
    );
    std::fs::write(&file, list).unwrap();
    let import = ["members", "import", file.to_str().unwrap(), "--date-format", "dmy"];
    let (code, printed) = ctl(server, &import).await;
    let starts = [
        "line 6: member_id",
        "line 4507: birth_date \"2003-02-29\" is not a date",
        "line 4508: member_id \"1.23457E+11\" was rounded",
        "line 4509: birth_date",
        "4505 rows: 4501 written, 0 unchanged, 4 left out",
    ];
    assert_eq!((code, printed.lines().count()), (Some(1), starts.len()), "{printed}");
    assert!(printed.lines().zip(starts).all(|(line, start)| line.starts_with(start)), "{printed}");
    let request = v1::GetMemberRequest { member_id: "007".into() };
    let member = MembersClient::new(server.channel()).get_member(request).await.unwrap().into_inner();
    assert_eq!((member.grade.as_str(), member.birth_date.as_str()), ("vip", "1990-04-03"));
    assert!(ctl(server, &import).await.1.ends_with("0 written, 4501 unchanged, 4 left out\n"));
}

#[tokio::test]
async fn member_whose_row_looks_like_a_total_or_a_note_loses_the_grade() {
    let server = Server::start().await;
    let file = server.file("members.csv");
    let import = async |rows: &str| {
        std::fs::write(&file, rows).unwrap();
        let (code, printed) =
            ctl(&server, &["members", "import", file.to_str().unwrap(), "--output", "json"]).await;
        assert_eq!(code, Some(0), "{rows}");
        let outcome: serde_json::Value = serde_json::from_str(&printed).unwrap();
        ["rows", "written", "skipped"].map(|field| outcome[field].as_u64().unwrap_or(0))
    };
    let all = "member_id,grade\nann,vip\nbob,vip\nsum,vip\nMary Ann Lee,vip\ncount,vip\nmember,vip\n";
    assert_eq!(import(all).await, [6, 6, 0]);
    let changed =
        "member_id,grade\nann,vip\nbob,vip\nsum,\nMary Ann Lee,\ncount,2\nTotal,5\nExported on 5 May,\n";
    assert_eq!(import(changed).await, [5, 3, 2]);
    assert_eq!(import("member_id\nann\nmember\n").await, [2, 0, 0]);
    for own_row in ["sum,silver", "sum,"] {
        let with_total = format!("member_id,grade\n{own_row}\nbob,vip\n\nsum,2\n");
        assert_eq!(import(&with_total).await, [2, 1, 1], "{own_row}");
    }
    let listed = MembersClient::new(server.channel()).list_members(v1::ListMembersRequest::default()).await;
    let members = listed.unwrap().into_inner().members;
    let grades =
        Vec::from_iter(members.iter().map(|member| format!("{}={}", member.member_id, member.grade)));
    assert_eq!(grades, ["Mary Ann Lee=", "ann=vip", "bob=vip", "count=2", "member=vip", "sum="]);
}

#[tokio::test]
async fn revoked_code_of_an_export_does_not_work_after_an_import() {
    let (source, target, folder) =
        (Server::start().await, Server::start().await, tempfile::tempdir().unwrap());
    let run = async |server: &Server, line: &str| {
        let (code, printed) = ctl(server, &Vec::from_iter(line.split(' ').chain(["--yes"]))).await;
        assert_eq!(code, Some(0), "{line}");
        printed
    };
    run(&source, "codes add fans GOOD-1 LOST-2 LOST-3 --grade fan").await;
    run(&source, "codes revoke fans LOST-2 LOST-3").await;
    let file = folder.path().join("codes.csv");
    std::fs::write(&file, run(&source, "codes export fans").await).unwrap();
    run(&target, "codes add fans lost3 --grade fan").await;
    for newly_revoked in [1, 0] {
        let printed =
            run(&target, &format!("codes import fans {} --grade fan --output json", file.display())).await;
        let import: serde_json::Value = serde_json::from_str(&printed).unwrap();
        assert_eq!(
            [&import["codes"], &import["revoked_codes"], &import["newly_revoked"]],
            [1, 2, newly_revoked]
        );
        assert!(
            import["notes"][0].as_str().unwrap().contains(r#""grade", "buyers", "buyers_max""#),
            "{import}"
        );
    }
    let export = run(&target, "codes export fans").await;
    let has = |start: &str| export.lines().any(|line| line.starts_with(start));
    assert!(
        has(r#""GOOD-1","fan",UNUSED"#) && has(r#""lost3","fan",REVOKED"#) && !has(r#""LOST-2""#),
        "{export}"
    );
}

#[tokio::test]
async fn sale_file_names_the_columns_of_its_seat_list() {
    let house = House::build(Plan::default()).await;
    let (server, folder) = (&house.server, tempfile::tempdir().unwrap());
    std::fs::write(folder.path().join("hall.csv"), "Row,Chair\nRow,Chair,Step-free\nA,1,yes\nA,2,no\n")
        .unwrap();
    let sale = "[venue]\nid = 'hall'\ntime_zone = 'UTC'\nseating_plan = 'hall.csv'\nheader_line = 2\n\
                columns = { seat = 'Chair', wheelchair = 'Step-free' }\n";
    let file = folder.path().join("sale.toml");
    std::fs::write(&file, sale).unwrap();
    for _ in 0..2 {
        assert_eq!(ctl(server, &["apply", file.to_str().unwrap(), "--yes"]).await.0, Some(0));
    }
    let request = v1::ListSeatsRequest { parent: "venues/hall".into(), ..Default::default() };
    let seats = CatalogClient::new(server.channel()).list_seats(request).await.unwrap().into_inner().seats;
    assert_eq!((seats.len(), seats.iter().filter(|seat| seat.wheelchair).count()), (2, 1));
}

/// At any moment, the date in one of the two zones differs from the date in Seoul.
#[tokio::test]
async fn report_of_a_day_uses_the_time_zone_of_the_venue() {
    let shop = Shop::open().await;
    let (server, hold) = (&shop.house.server, shop.house.hold("alice", &[0]).await.unwrap());
    let sold_at = shop.pay(&hold, "key").await.unwrap().create_time.unwrap();
    for (zone, other) in [("Pacific/Kiritimati", "Etc/GMT+12"), ("Etc/GMT+12", "Pacific/Kiritimati")] {
        let venue = v1::Venue { name: "venues/opera".into(), time_zone: zone.into(), ..Default::default() };
        let update_mask = Some(prost_types::FieldMask { paths: vec!["time_zone".into()] });
        let request = v1::UpdateVenueRequest {
            venue: Some(venue),
            update_mask,
            request_id: super::house::request_id(),
            ..Default::default()
        };
        CatalogClient::new(server.channel()).update_venue(request).await.unwrap();
        let day =
            jiff::Timestamp::from_second(sold_at.seconds).unwrap().in_tz(zone).unwrap().date().to_string();
        for (more, is_sold) in
            [(&["carmen"][..], true), (&[], true), (&["carmen", "--time-zone", other], false)]
        {
            let (code, printed) = ctl(server, &[&["report", "--quick", "--day", &day], more].concat()).await;
            assert_eq!((code, printed.contains("Stalls")), (Some(0), is_sold), "{zone} {more:?}: {printed}");
        }
    }
}

#[tokio::test]
async fn terminal_controls_in_a_reason_are_escaped() {
    let shop = Shop::open().await;
    let pause = ["pause", "carmen", "--yes", "--reason", "lamp\x1b[2J\u{202e}"];
    // The node refuses this reason, but lists the call with it.
    assert_eq!(ctl(&shop.house.server, &pause).await.0, Some(1));
    for arguments in [&["calls"][..], &["calls", "--output", "json"]] {
        let is_printed =
            async || Some(ctl(&shop.house.server, arguments).await.1).filter(|text| text.contains("lamp"));
        let printed = super::house::eventually("the reason is printed", is_printed).await;
        assert!(!printed.contains(['\x1b', '\u{202e}']), "{printed:?}");
    }
}

#[tokio::test]
async fn differences_have_the_currency_of_their_order() {
    let shop = Shop::open().await;
    shop.pay(&shop.house.hold("alice", &[0]).await.unwrap(), "key").await.unwrap();
    shop.by_hand("key/cancel", &serde_json::json!({ "cancelReason": "by hand", "cancelAmount": 1 })).await;
    reconcile(&shop, true).await;
    let printed = ctl(&shop.house.server, &["differences"]).await.1;
    assert!(printed.contains(&format!("{} KRW", super::house::STALLS_MINOR - 1)), "{printed}");
}
