//! Ballots. An application is a row in the store, and never reaches a performance.
//!
//! ```text
//!  Open ─► Lock* ─► Publish ─► Draw ─► Allot ─► Seat* ─► Tell ─┬─► Release* ─► Finished      * once for each date
//!                                        ▲                     │
//!                                        └────── Count* ◄──────┘ while rounds remain
//! ```
//!
//! The stage is in the ballot's row, which changes only by its next version. Every node looks for steps that are due. The owner of a date
//! does its steps, and the owner of the ballot's bucket the others.
//!
//! Invariant: a step reads only what earlier versions have fixed, and its effects can repeat. So two nodes may do the same step, and a
//! node may die in any.

mod applications;
mod cache;
mod dates;
mod draw;
mod error;
mod intake;
mod record;
pub mod rules;
mod settings;
mod status;
mod steps;
mod stored;

use std::sync::Arc;

use earlybird_persistence::{BallotStore, CatalogStore};

pub use earlybird_draw::ballot::CHOICES_MAX;
pub use error::BallotError;
pub use record::RecordCursor;

use crate::catalog::Catalog;
use crate::mail::Mail;
use crate::runtime::clock::Clock;
use crate::sale::directory::Directory;
use crate::waiting_rooms::beacon::Beacon;

pub(crate) struct BallotParts {
    pub store: Arc<dyn BallotStore>,
    pub cancellations: Arc<dyn CatalogStore>,
    pub clock: Arc<Clock>,
    pub catalog: Arc<Catalog>,
    pub directory: Arc<Directory>,
    pub mail: Arc<Mail>,
    pub beacon: Option<Beacon>,
}

pub struct Ballots {
    parts: BallotParts,
    cache: cache::BallotCache,
    intake: intake::ApplicationIntake,
}

impl Ballots {
    /// Nothing is written or drawn before [`Self::run`].
    pub(crate) fn new(parts: BallotParts) -> Arc<Self> {
        Arc::new(Self {
            parts,
            cache: cache::BallotCache::default(),
            intake: intake::ApplicationIntake::new(),
        })
    }

    /// Writes applications and does due steps until it is dropped.
    pub(crate) async fn run(self: Arc<Self>) {
        futures::join!(self.intake.keep_writing(&*self.parts.store), self.keep_stepping());
    }
}
