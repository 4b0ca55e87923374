//! A buyer is erased, on both stores, although the node is killed meanwhile.

use earlybird_persistence::testing::TempPostgres;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::jobs_client::JobsClient;
use serde_json::json;

use super::coupon_orders::{issue, spring};
use super::house::*;
use crate::ports::reserve_port;
use crate::released::calls::call;
use crate::support::{Options, run};

const GUEST: &str = "somebody-who-leaves";
const OTHER: &str = "somebody-who-stays";

#[tokio::test]
async fn no_byte_of_the_store_has_an_erased_name() {
    let house = erase_guest(Plan::default()).await;
    let file = std::fs::read(house.server.file("earlybird.db")).expect("the store");
    let has = |name: &str| file.windows(name.len()).any(|part| part == name.as_bytes());
    assert_eq!([GUEST, OTHER].map(has), [false, true]);
}

#[tokio::test]
async fn nor_has_any_column_on_postgresql() {
    let Some(server) = Options::on_postgres().await else { return };
    let house = erase_guest(Plan { server, ..Plan::default() }).await;
    let look_for = async |name: &str| {
        let search = format!(
            "DO $$ DECLARE name text; found bigint; BEGIN
                FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'public' LOOP
                    EXECUTE format('SELECT count(*) FROM %I AS r WHERE r::text ~ %L', name,
                        '{name}|' || encode('{name}', 'hex')) INTO found;
                    ASSERT found = 0, 'it is in ' || name;
                END LOOP;
                ASSERT (SELECT fingerprint FROM coupon WHERE member_id LIKE 'erased-%') = 0, 'names can be tried';
            END $$"
        );
        TempPostgres::shared().expect("it runs").execute(&house.server.store(), &search).await
    };
    look_for(GUEST).await.expect("it is nowhere");
    assert!(look_for(OTHER).await.is_err_and(|error| format!("{error:?}").contains("it is in")));
}

/// Returns a house whose node has ended, and whose audit is clean.
async fn erase_guest(plan: Plan) -> House {
    let (_mail_port, address) = reserve_port();
    let plan = Plan { server: plan.server.mailing_to(&address), ..plan };
    let mut house = House::build(plan.with("EARLYBIRD_JOBS__LEASE", "1s")).await;
    let mut coupons = spring(&house, Discount::AmountMinor(1_000)).await;
    issue(&mut coupons, GUEST).await;
    let mut codes = v1::access_codes_client::AccessCodesClient::new(house.server.channel());
    let create = v1::CreateAccessCodesRequest {
        parent: "accessCodeSets/fans".into(),
        grade: "fan".into(),
        codes: vec!["FAN".into()],
        frees_when_unused: Some(false),
        request_id: request_id(),
        ..Default::default()
    };
    codes.create_access_codes(create).await.expect("a good code");
    let redeem =
        v1::RedeemAccessCodeRequest { performance: NAME.into(), buyer_id: GUEST.into(), code: "FAN".into() };
    codes.redeem_access_code(redeem).await.expect("a valid code");
    let contact = json!({"buyer_id": GUEST, "name": GUEST, "email": format!("{GUEST}@example.com")});
    call(&house.server, "Contacts/UpdateContact", json!({"contact": contact})).await;
    call(&house.server, "Contacts/RequestErasure", json!({"buyer_id": GUEST})).await;
    let member = json!({"member_id": GUEST, "contact": {"email": contact["email"]}});
    call(&house.server, "Members/ImportMembers", json!({"members": [member]})).await;
    call(&house.server, "SignIn/BeginSignIn", json!({"email": contact["email"]})).await;
    house.hold(OTHER, &[1]).await.expect("a free seat");
    let hold = house.hold(GUEST, &[0]).await.expect("a free seat");
    house.seating.clone().release_hold(release_request(&hold)).await.expect("it lives");

    let arguments = [("buyer".to_owned(), GUEST.to_owned())].into();
    let start = v1::StartJobRequest { kind: "buyer-erasure".into(), arguments, request_id: request_id() };
    let name =
        JobsClient::new(house.server.channel()).start_job(start).await.expect("a job").into_inner().name;
    house.server.kill9().await;
    house.server.restart().await;
    eventually("the job is done", async || {
        let request = v1::GetJobRequest { name: name.clone() };
        let job = JobsClient::new(house.server.channel()).get_job(request).await.ok()?.into_inner();
        (job.state() == v1::job::State::Succeeded).then_some(())
    })
    .await;
    house.server.sigterm();
    assert!(house.server.ended().await.success());
    let audit = run(&["audit", "--store", &house.server.store()]).await;
    assert!(audit.status.success(), "{}", String::from_utf8_lossy(&audit.stdout));
    house
}
