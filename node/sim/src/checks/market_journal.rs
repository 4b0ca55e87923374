//! The journal of the market, with the model's last state and the provider's payments.

use anyhow::anyhow;
use earlybird_engine::{Entry, decode_entry};
use earlybird_persistence::{Sequence, Store};
use provider_sim::Line;

use crate::model::last_segment;
use crate::model::market::MarketModel;
use crate::told::Told;

pub(super) struct MarketJournal {
    pub name: String,
    pub entries: Vec<Entry>,
    pub model: MarketModel,
    pub payments: Vec<Line>,
}

impl MarketJournal {
    /// Fails if the model cannot follow an entry.
    pub(super) async fn read(
        store: &dyn Store,
        told: &Told,
        payments: Vec<Line>,
    ) -> anyhow::Result<Option<Self>> {
        let Some((name, terms)) = told.market.clone() else { return Ok(None) };
        let mut journal = Self { name, entries: Vec::new(), model: MarketModel::new(terms), payments };
        for record in store.journal(&last_segment(&journal.name).into(), Sequence::NONE, 100_000).await? {
            let entry = decode_entry(&record.body)?;
            journal.model.follow(&entry).map_err(|violation| anyhow!("{violation}, of {}", journal.name))?;
            journal.entries.push(entry);
        }
        Ok(Some(journal))
    }
}
