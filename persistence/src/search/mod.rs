//! The index by which a typed text finds orders and contacts. It names candidates, and [`BuyerSearch`] decides on each.

pub(crate) mod dialect;
pub(crate) mod grams;
pub(crate) mod places;

use std::fmt::Debug;

use async_trait::async_trait;
use earlybird_text::search::BuyerSearch;

use self::places::ContactPlace;
use crate::base::error::StoreError;

/// The work that a step of the index has found.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum IndexWork {
    /// None that this node can do.
    Idle,
    /// Rows that have changed.
    Changes,
    /// Rows from before the index.
    History,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait SearchStore: Debug + Send + Sync {
    /// Enters one batch of rows.
    /// On PostgreSQL, the step after the last row of the history builds the indexes, and can take minutes.
    async fn update_search_index(&self) -> Result<IndexWork, StoreError>;

    /// Up to `limit` contacts after a place, among which are all that the search finds. None if the index cannot tell.
    async fn find_contact_candidates(
        &self,
        search: &BuyerSearch,
        after: &ContactPlace,
        limit: usize,
    ) -> Result<Option<Vec<ContactPlace>>, StoreError>;
}
