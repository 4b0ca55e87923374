//! `rush standing` against a real node.

use rush::standing::{self, StandingOptions};

use super::server::Site;
use crate::support::choose_size;

#[tokio::test(flavor = "multi_thread")]
async fn standing_area_sells_out_with_each_entry_number_given_once() {
    let site = Site::on_sqlite();
    let _server = site.start().await;
    let places = choose_size(500, 5_000);
    let options = StandingOptions { endpoint: site.endpoint(), token: None, places, rounds: 1 };
    let report = standing::run(options).await.expect("the area is sold");
    assert_eq!((report.entry_numbers_sold, report.faults), (places as usize, Vec::new()));
}
