//! Looks up the grades of buyers, and caches them until a change of members concerns them.
//!
//! ```text
//!  command without a grade, presale open ──► in the cache? ──yes──► goes on at once
//!                                              └─no──► queue (bounded) ──► one statement for many ──► cache
//! ```
//!
//! In a presale most buyers who try have no grade. That is cached too, so each of them costs the store one look-up, and
//! those of many buyers share a statement. A session token brings its grade along, and saves even that.

use std::collections::HashMap;
use std::time::Duration;

use earlybird_engine::Grade;
use earlybird_persistence::{AccountSubject, BuyerId};
use parking_lot::Mutex;
use quick_cache::sync::Cache;
use tokio::sync::{mpsc, oneshot};

use super::Members;

/// Cached grades: some hundred bytes each.
const KNOWN_MAX: usize = 200_000;
/// How long a presale goes on with cached grades while the store does not answer.
const SILENCE_MAX: Duration = Duration::from_secs(60);
/// Look-ups that wait; further ones are refused.
const WAITING_MAX: usize = 32_768;
/// Look-ups in one statement.
const BATCH_MAX: usize = 1_000;

/// Why a grade cannot be looked up now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GradesBusy {
    /// Too many look-ups wait.
    Overloaded,
    Unavailable,
}

#[derive(Clone)]
struct KnownGrade {
    grade: Option<Grade>,
    /// The number of the last change that was known before the grade was read.
    change: u64,
    subject: AccountSubject,
}

type GradeResult = Result<Option<Grade>, GradesBusy>;

struct GradeRequest {
    buyer: BuyerId,
    reply: oneshot::Sender<GradeResult>,
}

pub(super) struct Grades {
    known: Cache<BuyerId, KnownGrade>,
    requests: mpsc::Sender<GradeRequest>,
    /// Taken by [`Members::run_grades`].
    waiting: Mutex<Option<mpsc::Receiver<GradeRequest>>>,
}

impl Grades {
    pub(super) fn new() -> Self {
        let (requests, waiting) = mpsc::channel(WAITING_MAX);
        Self { known: Cache::new(KNOWN_MAX), requests, waiting: Mutex::new(Some(waiting)) }
    }
}

impl Members {
    /// The grade of a buyer from the cache; none if it has to be looked up. The inner none is a buyer without a grade.
    #[must_use]
    pub fn known_grade(&self, buyer: &str) -> Option<Option<Grade>> {
        let known = self.grades.known.get(buyer)?;
        self.changes.is_current(known.change, &[known.subject], SILENCE_MAX).then_some(known.grade)
    }

    /// Caches a grade that was read after the change with this number, unless a grade that is current is known.
    pub fn remember_grade(&self, buyer: &str, grade: Option<Grade>, change: u64) {
        if self.known_grade(buyer).is_none() {
            let subject = AccountSubject::of_buyer(buyer);
            self.grades.known.insert(buyer.into(), KnownGrade { grade, change, subject });
        }
    }

    /// Looks up the grade of a buyer; none for a member without a grade, and for buyers who are no members.
    ///
    /// # Errors
    /// See [`GradesBusy`].
    pub async fn look_up_grade(&self, buyer: &str) -> GradeResult {
        if let Some(grade) = self.known_grade(buyer) {
            return Ok(grade);
        }
        let (reply, answer) = oneshot::channel();
        let request = GradeRequest { buyer: buyer.into(), reply };
        self.grades.requests.try_send(request).map_err(|_| GradesBusy::Overloaded)?;
        answer.await.unwrap_or(Err(GradesBusy::Unavailable))
    }

    /// Looks up grades until it is dropped. Call it once: a second call returns immediately.
    pub async fn run_grades(&self) {
        let taken = self.grades.waiting.lock().take();
        let Some(mut waiting) = taken else { return };
        let mut batch = Vec::with_capacity(BATCH_MAX);
        while waiting.recv_many(&mut batch, BATCH_MAX).await > 0 {
            self.look_up_batch(std::mem::take(&mut batch)).await;
        }
    }

    async fn look_up_batch(&self, batch: Vec<GradeRequest>) {
        let ids: Vec<BuyerId> = batch.iter().map(|request| request.buyer.clone()).collect();
        let change = self.changes.latest_number();
        let found = match self.store.grades_of(&ids).await {
            Ok(found) => found,
            Err(error) => {
                tracing::debug!(%error, "cannot look up grades");
                for request in batch {
                    drop(request.reply.send(Err(GradesBusy::Unavailable)));
                }
                return;
            }
        };
        let grades: HashMap<BuyerId, Option<Grade>> =
            found.into_iter().map(|(id, grade)| (id, grade.map(Grade))).collect();
        for GradeRequest { buyer, reply } in batch {
            let grade = grades.get(&buyer).cloned().flatten();
            self.remember_grade(buyer.as_str(), grade.clone(), change);
            drop(reply.send(Ok(grade)));
        }
    }
}
