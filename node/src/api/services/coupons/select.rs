//! Looks through all stored campaigns, one page at a time.

use earlybird_core::node::Node;
use earlybird_persistence::{CampaignRow, StoreError};

const PAGE_ROWS: usize = 1_000;

/// What `select` returns for the campaigns, in the order of their ids.
pub(in crate::api::services) async fn select_campaigns<T>(
    node: &Node,
    select: impl Fn(&CampaignRow) -> Result<Option<T>, StoreError>,
) -> Result<Vec<T>, StoreError> {
    let (mut selected, mut after) = (Vec::new(), None);
    loop {
        let page = node.store.list_campaigns(after.as_ref(), PAGE_ROWS).await?;
        for row in &page {
            selected.extend(select(row)?);
        }
        let Some(last) = page.get(PAGE_ROWS - 1) else { return Ok(selected) };
        after = Some(last.campaign.id.clone());
    }
}
