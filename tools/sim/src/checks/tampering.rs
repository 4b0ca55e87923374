//! The product's audit finds a changed row of the orders table, a changed snapshot, and a journal that is not that of its seal.

use earlybird_core::audit::{AuditOptions, audit_journal};
use earlybird_core::catalog::PerformanceInfo;
use earlybird_persistence::{
    JournalHead, MemoryDatabase, OrderRow, Seat, Sequence, SnapshotRow, StateHash, Store,
};
use serde_json::Value;

use super::forgeries::edits;
use crate::dice::Dice;

const TAMPERINGS: usize = 16;
/// Fields of an order's details that no sum of money depends on, and that the audit does not compare.
const UNCOMPARED: [&str; 5] = ["merchant_account", "receipt_url", "entry_number", "note", "failure"];

pub(super) async fn check_tamperings(
    dice: &Dice,
    database: &MemoryDatabase,
    info: &PerformanceInfo,
    options: &AuditOptions,
) -> anyhow::Result<Vec<String>> {
    let mut violations = Vec::new();
    let mut require = async |store: &dyn Store, options: &AuditOptions, what: String| {
        let report = crate::logs::expecting_panics(audit_journal(store, info, options)).await?;
        if report.checks.iter().all(|check| check.id != "I12" || check.violations == 0) {
            violations.push(format!("tampering: the audit of {} accepts {what}", info.name));
        }
        anyhow::Ok(())
    };
    for number in 0..TAMPERINGS {
        let (copy, what) = database.tamper(&info.id, |orders, snapshot| match number {
            0 => change_snapshot(dice, snapshot?),
            1..=5 => change_column(dice, orders),
            _ => change_detail(dice, orders),
        });
        if let Some(what) = what {
            require(&*copy.connect_directly(), options, what).await?;
        }
    }
    let store = database.connect_directly();
    if let Some(chain) = store.journal_hash(&info.id, Sequence(1)).await? {
        let head = JournalHead { performance: info.id.clone(), last: Sequence(dice.between(2..=9)), chain };
        require(&*store, &AuditOptions { sealed: vec![(1, head)], ..options.clone() }, "a wrong seal".into())
            .await?;
    }
    Ok(violations)
}

fn change_snapshot(dice: &Dice, snapshot: &mut SnapshotRow) -> Option<String> {
    let (name, edit) = dice.pick(&edits!(SnapshotRow:
        row => row.sequence.0 -= 1,
        row => row.state_hash = Some(StateHash::new(&row.body[..row.body.len() - 1], "")),
        row => (row.body.truncate(row.body.len() / 2), row.state_hash = None),
    ));
    edit(snapshot).then(|| format!("a snapshot with {name}"))
}

fn change_column(dice: &Dice, orders: &mut Vec<OrderRow>) -> Option<String> {
    let index = (!orders.is_empty()).then(|| dice.index(orders.len()))?;
    if dice.roll(0.05) {
        return Some(format!("a table without order {}", orders.remove(index).order));
    }
    let (name, edit) = dice.pick(&edits!(OrderRow:
        row => row.buyer = "stranger".into(),
        row => row.state += "_",
        row => row.amount_minor += 1,
        row => row.refunded_minor += 1,
        row => row.currency += "_",
        row => row.seats.push(Seat(0)),
        row => row.seats_left.push(Seat(0)),
        row => row.payment_key = None,
        row => row.reference = Some("unknown".into()),
        row => row.decline_reason = Some("unknown".into()),
        row => row.created_at.0 += 1,
        row => row.updated_at.0 += 1,
        row => row.hold.0 += 1,
        row => row.sequence.0 -= 1,
        row => row.sequence.0 += 1_000_000,
    ));
    edit(&mut orders[index]).then(|| format!("order {} with {name}", orders[index].order))
}

/// Changes one value. Rare fields are changed as often as common ones.
fn change_detail(dice: &Dice, orders: &mut [OrderRow]) -> Option<String> {
    let mut places = std::collections::BTreeMap::<String, Vec<_>>::new();
    // Of a refund that only gives up a kept fee, the audit knows just the sum of the taxed amounts.
    let is_compared = |order: &OrderRow| order.details.refunds.iter().all(|refund| refund.fee_minor >= 0);
    for (index, order) in orders.iter().enumerate().filter(|(_, order)| is_compared(order)) {
        for pointer in list_values(&serde_json::to_value(&order.details).ok()?) {
            places.entry(pointer.replace(char::is_numeric, "")).or_default().push((index, pointer));
        }
    }
    let (index, pointer) = dice.pick_any(&dice.pick_any(&Vec::from_iter(places.into_values()))?)?;
    let mut details = serde_json::to_value(&orders[index].details).ok()?;
    let value = details.pointer_mut(&pointer)?;
    *value = match &*value {
        Value::Bool(flag) => (!flag).into(),
        Value::String(text) => format!("{text}_").into(),
        number => (number.as_i64()? + 1).into(),
    };
    orders[index].details = serde_json::from_value(details).ok()?;
    Some(format!("order {} with another {pointer}", orders[index].order))
}

/// The JSON pointers of all numbers, texts and flags.
fn list_values(value: &Value) -> Vec<String> {
    let parts: Vec<(String, &Value)> = match value {
        Value::Object(fields) => fields.iter().map(|(name, part)| (name.clone(), part)).collect(),
        Value::Array(items) => {
            items.iter().enumerate().map(|(index, part)| (index.to_string(), part)).collect()
        }
        _ => return vec![String::new()],
    };
    let compared = parts.into_iter().filter(|(name, _)| !UNCOMPARED.contains(&&**name));
    compared
        .flat_map(|(name, part)| list_values(part).into_iter().map(move |rest| format!("/{name}{rest}")))
        .collect()
}
