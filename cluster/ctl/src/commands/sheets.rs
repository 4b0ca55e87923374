//! `cash-up` and `settlement`.

use earlybird_proto::v1::{GetCashUpRequest, GetSettlementRequest};

use super::report::choose_zone;
use super::target::Target;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Output, print_csv};
use crate::period::Period;
use crate::rows::{CashUpSheet, SettlementSheet};

pub(super) async fn cash_up(on: &Node, output: Output, period: Period, is_csv: bool) -> Result<(), Failure> {
    let period = period.or_today();
    let time_zone = choose_zone(on, &period, &[]).await?;
    let (from_time, to_time) = period.bounds(&time_zone)?.unzip();
    let request = on.patient(GetCashUpRequest { from_time, to_time, time_zone });
    let answer = on.box_office().get_cash_up(request).await?.into_inner();
    let sheet = CashUpSheet::new(answer.lines);
    if is_csv { print_csv(&sheet.lines) } else { output.print(&sheet) }?;
    require_whole(&answer.damaged_orders)
}

pub(super) async fn settlement(on: &Node, output: Output, typed: &str, is_csv: bool) -> Result<(), Failure> {
    let (mut dates, mut damaged) = (Vec::new(), Vec::new());
    for performance in Target::find(on, typed).await?.performances() {
        let request = on.patient(GetSettlementRequest { performance: performance.clone() });
        let date = on.payments().get_settlement(request).await?.into_inner();
        damaged.extend_from_slice(&date.damaged_orders);
        dates.push(date);
    }
    let sheet = SettlementSheet::new(dates);
    if is_csv { print_csv(&sheet.lines) } else { output.print(&sheet) }?;
    require_whole(&damaged)
}

fn require_whole(damaged: &[String]) -> Result<(), Failure> {
    if damaged.is_empty() {
        return Ok(());
    }
    Err(Failure::failed(format!("the sheet lacks orders whose rows are damaged: {}", damaged.join(", "))))
}
