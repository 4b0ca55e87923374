//! The nodes of the cluster, the owners of the buckets, and pins.

use std::collections::BTreeMap;

use crate::base::ids::{Bucket, Epoch, Incarnation};
use crate::cluster::OwnerRow;

#[derive(Clone, Default)]
pub(super) struct ClusterTables {
    owners: BTreeMap<Bucket, OwnerRow>,
}

impl ClusterTables {
    /// The fence: whether this run owns the bucket under this epoch.
    pub(super) fn is_owner(&self, (bucket, epoch, writer): (Bucket, Epoch, Incarnation)) -> bool {
        self.owners.get(&bucket).is_some_and(|owner| (owner.epoch, owner.incarnation) == (epoch, writer))
    }
}
