//! Tax from the sale file to the accountant's report.

use earlybird_proto::v1;
use earlybird_proto::v1::coupons_client::CouponsClient;

use super::house::*;
use super::paying::Shop;
use crate::support::workspace_program;

const TERMS: &str = r#"
[venue]
id = "opera"
time_zone = "Asia/Seoul"
[[performances]]
id = "carmen"
booking_fee_minor = 1100
tax_rates = [{ name = "=VAT", basis_points = 1000 }, { name = "Exempt", basis_points = 0 }]
default_tax_rate = "exempt"
fee_tax_rate = "=vat"
"#;

async fn run_ctl(shop: &Shop, arguments: &[&str]) -> (bool, String) {
    let endpoint = format!("http://{}", shop.house.server.grpc());
    let output = workspace_program("earlybirdctl")
        .args(["--endpoint", &endpoint])
        .args(arguments)
        .output()
        .await
        .expect("it runs");
    (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

async fn apply(shop: &Shop, terms: &str) -> (bool, String) {
    let file = shop.house.server.file("sale.toml");
    std::fs::write(&file, terms).expect("it is written");
    run_ctl(shop, &["apply", "--yes", file.to_str().expect("a plain path")]).await
}

#[tokio::test]
async fn toss_gets_the_exact_tax_free_amount_and_the_report_tells_unknown_from_zero() {
    let shop = Shop::open().await;
    shop.pay(&shop.house.hold("early", &[5]).await.expect("a free seat"), "untaxed")
        .await
        .expect("it is paid");
    let (is_applied, printed) = apply(&shop, TERMS).await;
    assert!(is_applied, "{printed}");
    assert!(!apply(&shop, TERMS).await.1.contains("tax_rate"), "another spelling is no change");

    let hold = shop.house.hold("alice", &[0, 10]).await.expect("free seats");
    let ask =
        v1::QuotePriceRequest { hold: hold.name.clone(), buyer_id: "alice".into(), ..Default::default() };
    let quote =
        CouponsClient::new(shop.house.server.channel()).quote_price(ask).await.expect("a quote").into_inner();
    assert_eq!(quote.tax_free_minor, STALLS_MINOR + CIRCLE_MINOR);
    let session = serde_json::json!({
        "paymentKey": "taxed", "orderId": shop.reference(&hold.name).await,
        "amount": quote.payable_minor, "taxFreeAmount": quote.tax_free_minor,
    });
    shop.simulator.provider().open(serde_json::from_value(session).expect("a session")).expect("it opens");
    let order = shop.pay(&hold, "taxed").await.expect("it is paid");
    assert_eq!(order.taxes, quote.taxes);
    shop.house.orders.clone().refund_order(refund(&order, &[10])).await.expect("it goes back");
    let payment = shop.simulator.provider().resend(&"taxed".into()).expect("a payment");
    assert_eq!(serde_json::json!(payment)["taxFreeAmount"], STALLS_MINOR, "the part that is left");

    let (agrees, printed) = run_ctl(&shop, &["report", "--csv", "--by-tax-rate"]).await;
    let expected =
        "\u{feff}performance,tax rate,percent,currency,sales,tax in sales,refunds,tax in refunds,tax kept
\"carmen\",\"not recorded\",,KRW,12000,,0,,
\"carmen\",\"Exempt\",0,KRW,19000,0,7000,0,0
\"carmen\",\"'=VAT\",10,KRW,2200,200,1100,100,100
";
    assert!(agrees && printed.starts_with(expected), "{printed}");
}

#[tokio::test]
async fn a_wrong_rate_is_named() {
    let shop = Shop::open().await;
    for (right, wrong, cause) in [
        ("basis_points = 1000", "basis_points = 7.5", "such as 1900 for 19%"),
        ("basis_points = 1000", "percent = 8.8751", "at most three decimals"),
        ("basis_points = 1000", "percent = 0.005", "from 0.01%"),
        ("basis_points = 1000", "basis_points = 1, percent = 8", "exclude each other"),
        (", basis_points = 1000", "", "basis_points is missing"),
        ("basis_points = 1000", "basis_points = 10001", "must be at most 10000"),
        ("\"exempt\"", "\"reduced\"", "unknown tax rate \"reduced\""),
        ("default_tax_rate = \"exempt\"", "", "is required with more than one tax rate"),
        ("name = \"Exempt\"", "name = \"=vat\"", "is named twice"),
    ] {
        let (is_applied, printed) = apply(&shop, &TERMS.replace(right, wrong)).await;
        assert!(!is_applied && printed.contains(cause), "{wrong}: {printed}");
    }
}

#[tokio::test]
async fn third_decimal_of_a_rate_reaches_orders_refunds_and_the_report() {
    let shop = Shop::open().await;
    let terms = TERMS.replace("basis_points = 1000", "percent = 8.875").replace("1100", "108875");
    assert!(apply(&shop, &terms).await.0);
    let order = shop
        .pay(&shop.house.hold("alice", &[0, 10]).await.expect("free seats"), "key")
        .await
        .expect("it is paid");
    assert_eq!((order.taxes[1].basis_point_tenths, order.taxes[1].tax_minor), (5, 2 * 8_875));
    shop.house.orders.clone().refund_order(refund(&order, &[10])).await.expect("it goes back");
    let (agrees, printed) = run_ctl(&shop, &["report", "--csv", "--by-tax-rate"]).await;
    assert!(agrees && printed.contains(",8.875,KRW,217750,17750,108875,8875,8875"), "{printed}");
}
