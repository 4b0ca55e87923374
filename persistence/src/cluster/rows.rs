//! The cluster's columns and rows, and what its calls accept.

use std::time::Duration;

use serde::de::DeserializeOwned;

use crate::base::columns::{self, bucket, corrupt, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{Epoch, Incarnation, NodeId, ViewVersion};
use crate::base::options::whole_ms;
use crate::cluster::{ClusterView, LEASE_MAX, Leader, NewNode, NodeRow, OwnerRow, PinRow, Renewal, Renewals};

/// The view's version, then nodes, owners and pins, each a JSON array of arrays.
pub(crate) type ViewColumns = (i64, String, String, String);
/// The view's version, whether the node has joined, and a pin in the way: its performance and its node.
pub(crate) type PinColumns = (i64, bool, Option<String>, Option<String>);
/// The view's version, then a run with its renewals and its lease, if there is one, and whether its lock is free.
pub(crate) type RenewalColumns =
    (i64, Option<String>, Option<i64>, Option<i64>, Option<i64>, Option<i64>, bool);

type NodeColumns = (String, i64, String, i64, String, i64, u8);
/// A run of a node, its buckets, and their epochs in the same order.
type OwnerColumns = (String, i64, Vec<i32>, Vec<i64>);

pub(crate) fn view((version, nodes, owners, pins): ViewColumns) -> Result<ClusterView, StoreError> {
    let pin = |(performance, number, node): (String, i32, String)| {
        Ok(PinRow {
            bucket: bucket(number, &performance)?,
            performance: performance.into(),
            node: node.into(),
        })
    };
    let mut owners: Vec<_> = rows(&owners, "bucket_owner", buckets_of_run)?.into_iter().flatten().collect();
    owners.sort_unstable_by_key(|owner| owner.bucket);
    Ok(ClusterView {
        version: self::version(version)?,
        nodes: rows(&nodes, "node", node)?,
        owners,
        pins: rows(&pins, "pin", pin)?,
    })
}

pub(crate) fn renewals(rows: Vec<RenewalColumns>) -> Result<Renewals, StoreError> {
    let version = rows.first().ok_or_else(|| corrupt("cluster_view", format_args!("has no row")))?.0;
    let unlocked = rows.iter().filter(|(.., is_unlocked)| *is_unlocked);
    let unlocked = unlocked.filter_map(|(_, node, ..)| node.as_deref().map(NodeId::from)).collect();
    let last = rows.into_iter().filter_map(renewal).collect::<Result<_, _>>()?;
    Ok(Renewals { view_version: self::version(version)?, last, unlocked })
}

fn renewal(columns: RenewalColumns) -> Option<Result<Renewal, StoreError>> {
    let (_, node, incarnation, count, lease_until_ms, lease_ms, _) = columns;
    let (node, incarnation, count, lease_until_ms, lease_ms) =
        (node?, incarnation?, count?, lease_until_ms?, lease_ms?);
    let read = || {
        Ok(Renewal {
            incarnation: Incarnation(unsigned(incarnation, &node)?),
            count: unsigned(count, &node)?,
            lease_until_ms,
            lease: Duration::from_millis(unsigned(lease_ms, &node)?),
            node: node.as_str().into(),
        })
    };
    Some(read())
}

pub(crate) fn leader((node, incarnation, lease_until_ms): (String, i64, i64)) -> Result<Leader, StoreError> {
    Ok(Leader { incarnation: Incarnation(unsigned(incarnation, &node)?), node: node.into(), lease_until_ms })
}

pub(crate) fn version(number: i64) -> Result<ViewVersion, StoreError> {
    unsigned(number, "cluster_view").map(ViewVersion)
}

pub(crate) fn check_node(node: &NewNode) -> Result<(), StoreError> {
    let is_short = |text: &str, max| !text.is_empty() && text.len() <= max;
    let what = if !is_short(node.id.as_str(), NewNode::ID_BYTES_MAX) {
        format!("id: accepted are 1 to {} bytes", NewNode::ID_BYTES_MAX)
    } else if !is_short(&node.address, NewNode::ADDRESS_BYTES_MAX) {
        format!("address: accepted are 1 to {} bytes", NewNode::ADDRESS_BYTES_MAX)
    } else if !(1..=NewNode::WEIGHT_MAX).contains(&node.weight) {
        format!("weight: accepted are 1 to {}", NewNode::WEIGHT_MAX)
    } else {
        return Ok(());
    };
    Err(StoreError::Invalid { what })
}

/// A lease in milliseconds.
pub(crate) fn lease_ms(lease: Duration) -> Result<i64, StoreError> {
    if lease < Duration::from_millis(1) || lease > LEASE_MAX {
        let what = format!("lease: accepted are 1 ms to {} s", LEASE_MAX.as_secs());
        return Err(StoreError::Invalid { what });
    }
    Ok(saturating(whole_ms(lease)))
}

fn rows<Columns: DeserializeOwned, Row>(
    json: &str,
    of: &str,
    row: impl Fn(Columns) -> Result<Row, StoreError>,
) -> Result<Vec<Row>, StoreError> {
    let columns: Vec<Columns> =
        serde_json::from_str(json).map_err(|error| corrupt(of, format_args!("cannot be read: {error}")))?;
    columns.into_iter().map(row).collect()
}

fn node(columns: NodeColumns) -> Result<NodeRow, StoreError> {
    let (id, incarnation, address, weight, state, lease_left_ms, has_crashed) = columns;
    let weight = u32::try_from(weight).map_err(|_| corrupt(&id, format_args!("has the weight {weight}")))?;
    Ok(NodeRow {
        incarnation: Incarnation(unsigned(incarnation, &id)?),
        address,
        weight,
        state: columns::state(&state, &id)?,
        lease_left_ms,
        has_crashed: has_crashed != 0,
        id: id.into(),
    })
}

fn buckets_of_run((node, incarnation, buckets, epochs): OwnerColumns) -> Result<Vec<OwnerRow>, StoreError> {
    let of = "bucket_owner";
    let (incarnation, node) = (Incarnation(unsigned(incarnation, of)?), NodeId::from(node));
    let owner = |(number, epoch)| {
        let (bucket, epoch) = (bucket(number, of)?, Epoch(unsigned(epoch, of)?));
        Ok(OwnerRow { bucket, node: node.clone(), incarnation, epoch })
    };
    buckets.into_iter().zip(epochs).map(owner).collect()
}
