//! `rush door` against a real node.

use rush::door::{self, DoorOptions};

use super::server::Site;

#[tokio::test(flavor = "multi_thread")]
async fn every_scan_is_recorded_once_and_every_double_entry_is_reported() {
    let site = Site::on_sqlite();
    let _server = site.start().await;
    let options =
        DoorOptions { endpoint: site.endpoint(), token: None, people: 3_000, scanners: 12, offline: 10 };
    let report = door::run(options).await.expect("the house is admitted");
    assert_eq!((report.inside, report.scans, &report.faults[..]), (3_000, 3_030, &[][..]));
    assert!(report.double_entries > 0, "no copy got in, so no conflict was checked");
    assert_eq!(report.conflicts as usize, report.double_entries);
}
