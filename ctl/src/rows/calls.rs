//! What administrators have changed.

use earlybird_proto::v1::AdminCall;
use serde_json::{Value, json};

use super::times::write_utc;
use crate::output::{JsonFields, MessageRow, Row};

pub(crate) type CallRow = MessageRow<AdminCall>;

impl JsonFields for AdminCall {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("call_time", json!(write_utc(self.call_time))),
            ("caller", json!(self.caller)),
            ("address", json!(self.address)),
            ("method", json!(self.method)),
            ("request", json!(self.request)),
            ("outcome", json!(self.outcome)),
        ]
    }
}

impl Row for CallRow {
    const HEADER: &'static [&'static str] = &["time", "caller", "address", "method", "request", "outcome"];

    fn cells(&self) -> Vec<String> {
        let caller = if self.caller.is_empty() { "-" } else { &self.caller };
        let time = write_utc(self.call_time);
        let cells = [&time, caller, &self.address, &self.method, &self.request, &self.outcome];
        cells.map(str::to_owned).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::{Listing, Shown};

    #[test]
    fn people_see_who_did_what() {
        let call = AdminCall {
            call_time: Some(prost_types::Timestamp { seconds: 1_800_000_000, nanos: 0 }),
            caller: "ops".to_owned(),
            address: "192.0.2.7".to_owned(),
            method: "Admin/BlockSeats".to_owned(),
            request: "performance: performances/carmen, seats: 1, 2".to_owned(),
            outcome: "OK".to_owned(),
        };
        let unknown =
            AdminCall { caller: String::new(), outcome: "SEAT_NOT_FREE".to_owned(), ..call.clone() };
        let calls = Listing::<CallRow>::of(vec![call, unknown], "");
        assert_eq!(
            calls.text(),
            "\
┌──────────────────────┬────────┬───────────┬──────────────────┬───────────────────────────────────────────────┬───────────────┐
│ time                 ┆ caller ┆ address   ┆ method           ┆ request                                       ┆ outcome       │
╞══════════════════════╪════════╪═══════════╪══════════════════╪═══════════════════════════════════════════════╪═══════════════╡
│ 2027-01-15T08:00:00Z ┆ ops    ┆ 192.0.2.7 ┆ Admin/BlockSeats ┆ performance: performances/carmen, seats: 1, 2 ┆ OK            │
│ 2027-01-15T08:00:00Z ┆ -      ┆ 192.0.2.7 ┆ Admin/BlockSeats ┆ performance: performances/carmen, seats: 1, 2 ┆ SEAT_NOT_FREE │
└──────────────────────┴────────┴───────────┴──────────────────┴───────────────────────────────────────────────┴───────────────┘"
        );
        assert_eq!(serde_json::to_value(&calls).expect("it serialises")[1]["caller"], "");
    }
}
