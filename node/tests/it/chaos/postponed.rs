//! An opening that is put off at the last moment, while buyers wait for it.

use std::time::Duration;

use rush::onsale::House;
use rush::postpone::{self, PostponeOptions};

use super::PATIENCE;
use super::house::plan_json;
use super::server::Site;
use crate::support::choose_size;

#[tokio::test(flavor = "multi_thread")]
async fn nobody_buys_before_the_new_time_and_everybody_hears_of_it() {
    let site = Site::on_sqlite();
    let _server = site.start().await;
    let plan = site.folder().join("hall.json");
    std::fs::write(&plan, plan_json(10)).expect("the plan is written");
    let buyers = choose_size(500, 5_000);
    let options = PostponeOptions {
        endpoints: vec![site.endpoint()],
        token: None,
        house: House::Plan(plan),
        buyers,
        connections: 50,
        lead: Duration::from_secs(10),
        put_off_by: Duration::from_secs(10),
    };
    let report = postpone::run(options).await.expect("the opening is put off");
    // How soon they hear of it depends on what else this machine does.
    assert_eq!(report.faults(PATIENCE), Vec::<String>::new());
    assert_eq!((report.told, report.refused), (50, 2 * u64::from(buyers)));
}
