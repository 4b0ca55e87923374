//! Nodes.

use std::fmt::Write as _;

use earlybird_proto::v1::cluster_node::State;
use earlybird_proto::v1::{ClusterNode, ClusterView};
use serde::Serialize;
use serde_json::{Value, json};

use super::{milliseconds, seconds};
use crate::names::short;
use crate::output::{JsonFields, MessageRow, Row, Shown, table};

/// The cluster.
#[derive(Debug, Serialize)]
pub(crate) struct Status {
    view_version: u64,
    /// Empty if there is none.
    coordinator: String,
    answered_by: String,
    buckets: u32,
    buckets_unowned: u32,
    pub(crate) nodes: Vec<NodeRow>,
}

pub(crate) type NodeRow = MessageRow<ClusterNode>;

impl JsonFields for ClusterNode {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("node", json!(short(&self.name))),
            ("state", json!(name_state(self.state()))),
            ("suspected", json!(self.suspected)),
            ("incarnation", json!(self.incarnation)),
            ("lease_remaining_ms", json!(milliseconds(self.lease_remaining))),
            ("weight", json!(self.weight)),
            ("buckets", json!(self.buckets)),
            ("epoch_max", json!(self.epoch_max)),
            ("performances_active", json!(self.performances_active)),
            ("commands_per_s", json!(self.commands_per_s)),
            ("seats", json!(self.seats)),
            ("load", json!(self.load)),
            ("address", json!(self.address)),
        ]
    }
}

impl From<ClusterView> for Status {
    fn from(view: ClusterView) -> Self {
        Self {
            view_version: view.view_version,
            coordinator: short(&view.coordinator),
            answered_by: short(&view.answered_by),
            buckets: view.buckets,
            buckets_unowned: view.buckets_unowned,
            nodes: view.nodes.into_iter().map(NodeRow::from).collect(),
        }
    }
}

fn name_state(state: State) -> &'static str {
    if state == State::Unspecified { "UNKNOWN" } else { state.as_str_name() }
}

impl Row for NodeRow {
    const HEADER: &'static [&'static str] = &[
        "node",
        "state",
        " run",
        " lease",
        " weight",
        " buckets",
        " epoch",
        " active",
        " commands/s",
        " seats",
        " load",
        "address",
    ];

    fn cells(&self) -> Vec<String> {
        let suspected = if self.suspected { ", silent" } else { "" };
        vec![
            short(&self.name),
            format!("{}{suspected}", name_state(self.state()).to_lowercase()),
            self.incarnation.to_string(),
            seconds(milliseconds(self.lease_remaining)),
            self.weight.to_string(),
            self.buckets.to_string(),
            self.epoch_max.to_string(),
            self.performances_active.to_string(),
            format!("{:.0}", self.commands_per_s),
            self.seats.to_string(),
            format!("{:.0}", self.load),
            self.address.clone(),
        ]
    }
}

impl Status {
    /// What there is to say beside the nodes.
    pub(crate) fn headline(&self) -> String {
        let coordinator = if self.coordinator.is_empty() { "nobody" } else { &self.coordinator };
        let mut line = format!("view {}, coordinated by {coordinator}", self.view_version);
        if self.buckets_unowned > 0 {
            // Writing to a string never fails.
            let _ = write!(line, ", {} of {} buckets WITHOUT AN OWNER", self.buckets_unowned, self.buckets);
        }
        line
    }
}

impl Shown for Status {
    fn text(&self) -> String {
        format!("{}\n{}", table(&self.nodes, "no nodes"), self.headline())
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// Two nodes, one of which is in trouble.
    pub(crate) fn view() -> ClusterView {
        let node = |name: &str, state: State, remaining_ms: i64| ClusterNode {
            name: format!("nodes/{name}"),
            incarnation: 3,
            address: format!("http://{name}:50051"),
            state: state.into(),
            lease_remaining: Some(earlybird_proto::time::duration(remaining_ms)),
            suspected: remaining_ms < 0,
            weight: 1,
            buckets: 512,
            epoch_max: 9,
            performances_active: 12,
            commands_per_s: 4_999.6,
            seats: 120_000,
            load: 600.25,
        };
        ClusterView {
            view_version: 41,
            coordinator: "nodes/earlybird-0".to_owned(),
            answered_by: "nodes/earlybird-1".to_owned(),
            nodes: vec![
                node("earlybird-0", State::Active, 2_950),
                node("earlybird-1", State::Draining, -1_200),
            ],
            buckets: 1_024,
            buckets_unowned: 0,
        }
    }

    #[test]
    fn people_see_a_table() {
        let text = Status::from(view()).text();
        assert_eq!(text, "\
┌─────────────┬──────────────────┬─────┬────────┬────────┬─────────┬───────┬────────┬────────────┬────────┬──────┬──────────────────────────┐
│ node        ┆ state            ┆ run ┆ lease  ┆ weight ┆ buckets ┆ epoch ┆ active ┆ commands/s ┆ seats  ┆ load ┆ address                  │
╞═════════════╪══════════════════╪═════╪════════╪════════╪═════════╪═══════╪════════╪════════════╪════════╪══════╪══════════════════════════╡
│ earlybird-0 ┆ active           ┆   3 ┆  3.0 s ┆      1 ┆     512 ┆     9 ┆     12 ┆       5000 ┆ 120000 ┆  600 ┆ http://earlybird-0:50051 │
│ earlybird-1 ┆ draining, silent ┆   3 ┆ -1.2 s ┆      1 ┆     512 ┆     9 ┆     12 ┆       5000 ┆ 120000 ┆  600 ┆ http://earlybird-1:50051 │
└─────────────┴──────────────────┴─────┴────────┴────────┴─────────┴───────┴────────┴────────────┴────────┴──────┴──────────────────────────┘
view 41, coordinated by earlybird-0");
    }

    #[test]
    fn buckets_without_an_owner_are_told() {
        let view = ClusterView { buckets_unowned: 2, coordinator: String::new(), ..view() };
        let headline = Status::from(view).headline();
        assert_eq!(headline, "view 41, coordinated by nobody, 2 of 1024 buckets WITHOUT AN OWNER");
    }

    #[test]
    fn programs_read_json() {
        let mut status = Status::from(view());
        status.nodes.pop();
        let json = serde_json::to_value(&status).expect("it serialises");
        let expected = json!({
            "view_version": 41,
            "coordinator": "earlybird-0",
            "answered_by": "earlybird-1",
            "buckets": 1024,
            "buckets_unowned": 0,
            "nodes": [{
                "node": "earlybird-0",
                "state": "ACTIVE",
                "suspected": false,
                "incarnation": 3,
                "lease_remaining_ms": 2950,
                "weight": 1,
                "buckets": 512,
                "epoch_max": 9,
                "performances_active": 12,
                "commands_per_s": 4999.6,
                "seats": 120_000,
                "load": 600.25,
                "address": "http://earlybird-0:50051",
            }],
        });
        assert_eq!(json, expected);
    }
}
