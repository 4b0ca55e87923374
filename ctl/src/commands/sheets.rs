//! `cash-up` and `settlement`.

use earlybird_proto::v1::{GetCashUpRequest, GetSettlementSheetRequest};

use super::report::choose_zone;
use super::target::Target;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Output, print_csv};
use crate::period::Period;
use crate::rows::{CashUpSheet, SettlementSheet};

pub(super) async fn cash_up(on: &Node, output: Output, period: Period, is_csv: bool) -> Result<(), Failure> {
    let period = period.or_today();
    let time_zone = choose_zone(on, &period, None).await?;
    let (from_time, to_time) = period.bounds(&time_zone)?.unzip();
    let answer =
        on.call_patiently(GetCashUpRequest { from_time, to_time, time_zone, ..Default::default() }).await?;
    let sheet = CashUpSheet::new(&answer);
    if is_csv {
        print_csv(&sheet.lines)?;
        // Owed money belongs to no day, so it has no line in the file.
        sheet.write_owed().lines().for_each(|line| eprintln!("{line}"));
    } else {
        output.print(&sheet)?;
    }
    require_whole(&answer.damaged_orders)
}

pub(super) async fn settlement(
    on: &Node,
    output: Output,
    target: Option<String>,
    month: Option<String>,
    is_csv: bool,
) -> Result<(), Failure> {
    let mut request = GetSettlementSheetRequest { name: String::new(), month: month.unwrap_or_default() };
    if let Some(typed) = target {
        let (Target::Performance(name) | Target::Show { name, .. }) = Target::find(on, &typed).await?;
        request.name = name;
    }
    let answer = on.call_patiently(request).await?;
    let damaged: Vec<String> = answer.dates.iter().flat_map(|date| date.damaged_orders.clone()).collect();
    let sheet = SettlementSheet::new(answer);
    if is_csv { print_csv(&sheet.lines) } else { output.print(&sheet) }?;
    require_whole(&damaged)
}

fn require_whole(damaged: &[String]) -> Result<(), Failure> {
    if damaged.is_empty() {
        return Ok(());
    }
    Err(Failure::failed(format!("the sheet lacks orders whose rows are damaged: {}", damaged.join(", "))))
}
