//! An import deletes nothing that it does not mention, and overrides nothing that a member has verified.

use serde_json::{Value, json};

use super::house::House;
use crate::mail::smtp_server::Inbox;
use crate::released::calls::{call, try_call};
use crate::support::{Options, Server, workspace_program};

/// SQLite, and PostgreSQL if the tests have one.
async fn list_stores() -> Vec<Options> {
    [Options::default()].into_iter().chain(Options::on_postgres().await).collect()
}

async fn import(server: &Server, members: Value) -> Value {
    call(server, "Members/ImportMembers", json!({"members": members})).await
}

/// Each member as `id/grade/birth date`.
async fn list_members(server: &Server) -> Vec<String> {
    let page = call(server, "Members/ListMembers", json!({})).await;
    let describe = |member: &Value| {
        ["member_id", "grade", "birth_date"].map(|field| member[field].as_str().expect("text")).join("/")
    };
    page["members"].as_array().expect("a list").iter().map(describe).collect()
}

/// The session of the owner of a mailbox.
async fn sign_in(server: &Server, email: &str) -> Value {
    let identity =
        json!({"issuer": "test", "subject": uuid::Uuid::new_v4().to_string(), "verified_email": email});
    call(server, "SignIn/SignInWithIdentity", identity).await
}

/// Runs `earlybirdctl` as a script does. Returns the exit code, and all that it prints.
async fn run_ctl(server: &Server, line: &str) -> (i32, String) {
    let mut command = workspace_program("earlybirdctl");
    command.args(["--endpoint", &format!("http://{}", server.grpc())]).args(line.split_whitespace());
    let output = command.output().await.expect("it runs");
    (
        output.status.code().expect("an exit code"),
        String::from_utf8([output.stdout, output.stderr].concat()).expect("UTF-8"),
    )
}

async fn import_file(server: &Server, list: &str, flags: &str) -> (i32, String) {
    let file = server.file("members.csv");
    std::fs::write(&file, list).expect("it is written");
    run_ctl(server, &format!("members import {} {flags}", file.display())).await
}

#[tokio::test]
async fn field_that_an_import_does_not_state_keeps_its_value() {
    for options in list_stores().await {
        let server = Server::start_with(options).await;
        import(&server, json!([{"member_id": "ann", "grade": "vip", "birth_date": "1990-01-02"}])).await;
        import(&server, json!([{"member_id": "ann", "contact": {"phone": "555 0100"}}])).await;
        assert_eq!(list_members(&server).await, ["ann/vip/1990-01-02"]);
        import(&server, json!([{"member_id": "ann", "clears_grade": true}])).await;
        assert_eq!(list_members(&server).await, ["ann//1990-01-02"]);
    }
}

#[tokio::test]
async fn only_an_empty_cell_of_a_file_removes_a_value() {
    let server = Server::start().await;
    for (list, stored) in [
        ("member_id,grade,birth_date\nann,vip,1990-01-02", "ann/vip/1990-01-02"),
        ("member_id,phone\nann,555 0100", "ann/vip/1990-01-02"),
        ("member_id,grade,birth_date\nann,gold", "ann/gold/1990-01-02"),
        ("member_id,birth_date\nann,--01-02", "ann/gold/1990-01-02"),
        ("member_id,grade\nann,", "ann//1990-01-02"),
        ("member_id,birth_date\nann,", "ann//"),
    ] {
        assert_eq!(import_file(&server, list, "").await.0, 0, "{list}");
        assert_eq!(list_members(&server).await, [stored], "{list}");
    }
}

#[tokio::test]
async fn rows_that_contradict_each_other_are_named_and_left_out() {
    let server = Server::start().await;
    let rows = json!([
        {"member_id": "C1", "grade": "gold"},
        {"member_id": "C1", "birth_date": "1990-01-02"},
        {"member_id": "C2", "grade": "gold"},
        {"member_id": "C2", "grade": "silver"},
    ]);
    let answer = import(&server, rows).await;
    assert_eq!(
        [&answer["rejected"], &answer["faults"][0]["row"], &answer["faults"][0]["field"]],
        ["2", "3", "grade"]
    );
    assert_eq!(list_members(&server).await, ["C1/gold/1990-01-02"]);

    // The two rows are in different messages.
    let others: String = (0..2_000).map(|number| format!("M{number},\n")).collect();
    let (code, said) = import_file(&server, &format!("id,grade\nC1,gold\n{others}C1,\n"), "").await;
    assert!(code == 1 && said.contains(r#"grade of "C1" differs between the lines 2 and 2003"#), "{said}");
    assert_eq!(list_members(&server).await[0], "C1/gold/1990-01-02");
}

#[tokio::test]
async fn address_as_id_names_one_member_in_any_letter_case() {
    for options in list_stores().await {
        let server = Server::start_with(options).await;
        import(&server, json!([{"member_id": "Bob@x.example"}, {"member_id": "BOB@x.example"}])).await;
        import(&server, json!([{"member_id": "bob@x.example", "grade": "vip"}])).await;
        assert_eq!(list_members(&server).await, ["Bob@x.example/vip/"]);
    }
}

#[tokio::test]
async fn doubtful_file_does_not_end_with_exit_code_0() {
    let server = Server::start().await;
    import(&server, json!([{"member_id": "007"}])).await;
    for (list, expected, cause) in [
        ("id,Email (opt-in),Email Address\n8,yes,a@x.example", 2, "--column email="),
        ("id,Email (home),Email (work)\n8,a@x.example,b@x.example", 2, "--column email="),
        ("id,grade\n7,vip", 2, "leading zeros in the list (1): 007"),
        ("id,email\n8,a@", 1, "an address that cannot sign in"),
        ("id,grade\n7,vip\n007,gold", 0, "2 written"),
    ] {
        let (code, said) = import_file(&server, list, "--yes").await;
        assert!(code == expected && said.contains(cause), "{list}: {code} {said}");
    }
}

#[tokio::test]
async fn address_that_a_member_has_verified_wins_over_a_list() {
    for options in list_stores().await {
        let Some(mut inbox) = Inbox::reserve() else { return };
        inbox.start(&[]).await;
        let server = Server::start_with(options.mailing_to(&inbox.address)).await;
        let list = "id,email\nann,old@example.com";
        import_file(&server, list, "").await;
        let (session, email) = (sign_in(&server, "old@example.com").await, "new@example.com");
        call(&server, "SignIn/BeginSignIn", json!({"email": email, "purpose": "SIGN_IN_NEW_ADDRESS"})).await;
        let code: String =
            inbox.take(email, "code").await.text.chars().filter(char::is_ascii_digit).collect();
        call(&server, "SignIn/ChangeAddress", json!({"session": session, "email": email, "code": code}))
            .await;

        let (_, said) = import_file(&server, list, "").await;
        assert!(said.contains("line 2: email: the member has verified another address"), "{said}");
        assert_eq!(call(&server, "Contacts/GetContact", json!({"buyer_id": "ann"})).await["email"], email);
        assert_eq!(sign_in(&server, email).await["buyer_id"], "ann");
        assert_ne!(sign_in(&server, "old@example.com").await["buyer_id"], "ann");

        import_file(&server, list, "--override-sign-ins").await;
        assert_eq!(sign_in(&server, "old@example.com").await["buyer_id"], "ann");
    }
}

#[tokio::test]
async fn member_keeps_an_address_that_a_list_gives_to_another() {
    for options in list_stores().await {
        let server = Server::start_with(options).await;
        let contact = json!({"email": "home@example.com"});
        import(&server, json!([{"member_id": "mother", "contact": contact}])).await;
        let answer = import(&server, json!([{"member_id": "son", "contact": contact}])).await;
        assert_eq!(answer["contact_faults"][0]["field"], "email");
        assert_eq!(sign_in(&server, "home@example.com").await["buyer_id"], "mother");
        assert_eq!(
            call(&server, "Contacts/GetContact", json!({"buyer_id": "son"})).await["email"],
            contact["email"]
        );
    }
}

#[tokio::test]
async fn coupons_and_their_limit_follow_an_account_to_its_member_id() {
    for server in list_stores().await {
        let house = House::build(super::house::Plan { server, ..Default::default() }).await;
        let server = &house.server;
        let account = sign_in(server, "ann@example.com").await["buyer_id"].clone();
        let create = "coupons create spring --percent 10 --valid-days 9 --per-member 1";
        assert_eq!(run_ctl(server, create).await.0, 0);
        let issue = |member: &Value| json!({"campaign": "campaigns/spring", "member_id": member});
        let coupon = call(server, "Coupons/IssueCoupon", issue(&account)).await["name"].clone();
        import(server, json!([{"member_id": "1001", "contact": {"email": "ann@example.com"}}])).await;

        let listed = call(server, "Coupons/ListCoupons", json!({"member_id": "1001"})).await;
        assert_eq!(listed["coupons"][0]["name"], coupon);
        assert!(try_call(server, "Coupons/IssueCoupon", issue(&json!("1001"))).await.is_err());
        for (seat, buyer, is_owner) in [(0, "1002", false), (1, "1001", true)] {
            let hold = house.hold(buyer, &[seat]).await.unwrap();
            let payment = json!({
                "hold": hold.name, "buyer_id": buyer, "coupon": coupon, "payment_key": format!("key-{buyer}"),
                "amount_minor": hold.amount_minor / 10 * 9,
            });
            let paid = try_call(server, "Orders/PayHold", payment).await;
            assert_eq!(paid.is_ok(), is_owner, "{paid:?}");
        }
    }
}

#[tokio::test]
async fn code_that_keeps_other_terms_fails_the_command() {
    let server = Server::start().await;
    for (terms, expected) in
        [("Fan --buyers 3", 0), ("fan --buyers 3", 0), ("fan --buyers 5", 1), ("vip --buyers 3", 1)]
    {
        let (code, said) = run_ctl(&server, &format!("codes add radio RADIO --grade {terms}")).await;
        assert_eq!(code, expected, "{terms}: {said}");
    }
    let file = server.file("sale.toml");
    for (buyers, expected) in [(3, 0), (5, 1)] {
        let sale = format!(
            "[venue]\nid = 'hall'\ntime_zone = 'UTC'
            standing_areas = [{{ zone = 'Floor', category = 'A', capacity = 9 }}]
            [[access_codes]]\nid = 'radio'\ngrade = 'fan'\ncodes = ['RADIO']
            performances = []\nbuyers_max = {buyers}"
        );
        std::fs::write(&file, sale).unwrap();
        let (code, said) = run_ctl(&server, &format!("apply {} --yes", file.display())).await;
        assert_eq!(code, expected, "{buyers}: {said}");
    }
}
