//! An argument that names a performance or a show.

use earlybird_proto::Reason;
use earlybird_proto::names::{of_performance, of_show};
use earlybird_proto::v1::{GetShowRequest, Show};
use serde::Serialize;

use super::catalog::read_performance;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::{self, short};
use crate::output::{Output, Shown};

pub(super) enum Target {
    Performance(String),
    /// The show has at least one performance, because an empty list means "all" to the API.
    Show {
        name: String,
        performances: Vec<String>,
    },
}

impl Target {
    /// Looks up `performances/x`, `shows/x` or `x`. A performance wins over a show with the same id.
    pub(super) async fn find(on: &Node, typed: &str) -> Result<Self, Failure> {
        if typed.starts_with(names::SHOWS) {
            return Self::of_show(read_show(on, typed.to_owned()).await?);
        }
        if typed.contains('/') {
            return Ok(Self::Performance(read_performance(on, typed).await?.name));
        }
        match (read_performance(on, &of_performance(typed)).await, read_show(on, of_show(typed)).await) {
            (Ok(performance), show) => {
                if show.is_ok_and(|show| show.dates.iter().any(|date| date.performance != performance.name)) {
                    eprintln!("Using the performance {typed}. For the whole show, write shows/{typed}.");
                }
                Ok(Self::Performance(performance.name))
            }
            (Err(Failure::NotFound(..)), Ok(show)) => Self::of_show(show),
            (Err(Failure::NotFound(..)), Err(Failure::NotFound(..))) => {
                let reason = Reason::PerformanceNotFound;
                let text =
                    format!("there is no performance or show named {typed} ({})", reason.as_str_name());
                Err(Failure::NotFound(reason, text))
            }
            (Err(Failure::NotFound(..)), Err(failure)) | (Err(failure), _) => Err(failure),
        }
    }

    /// Passes a name that is no show on as a performance, so the call that follows decides about it. The catalog does
    /// not know deleted performances, but their journals can still be read.
    pub(super) async fn find_or_deleted(on: &Node, typed: &str) -> Result<Self, Failure> {
        Self::find(on, typed).await.or_else(|failure| match names::performance(typed) {
            Ok(name) if !matches!(failure, Failure::Failed(_)) => Ok(Self::Performance(name)),
            _ => Err(failure),
        })
    }

    fn of_show(show: Show) -> Result<Self, Failure> {
        if show.dates.is_empty() {
            return Err(Failure::failed(format!("{} has no performances", show.name)));
        }
        let mut performances: Vec<String> = show.dates.into_iter().map(|date| date.performance).collect();
        performances.sort_unstable();
        Ok(Self::Show { name: show.name, performances })
    }

    pub(super) fn performances(&self) -> &[String] {
        match self {
            Self::Performance(name) => std::slice::from_ref(name),
            Self::Show { performances, .. } => performances,
        }
    }

    /// Names the target in a prompt.
    pub(super) fn describe(&self) -> String {
        match self {
            Self::Performance(name) => short(name),
            Self::Show { name, performances } => {
                let ids: Vec<String> = performances.iter().map(|name| short(name)).collect();
                format!("{} performances of {name} ({})", ids.len(), ids.join(", "))
            }
        }
    }

    /// Changes each performance, and prints the outcomes: one for a performance, a list for a show.
    ///
    /// Within a show, a refusal does not stop the other performances, and one of `harmless` is no failure.
    pub(super) async fn change_each<T: Shown>(
        &self,
        output: Output,
        harmless: &[Reason],
        mut change: impl AsyncFnMut(&str) -> Result<T, Failure>,
    ) -> Result<Vec<T>, Failure> {
        if let Self::Performance(name) = self {
            let outcome = change(name).await?;
            output.print(&outcome)?;
            return Ok(vec![outcome]);
        }
        let (mut outcomes, mut failed) = (Outcomes(Vec::new()), 0);
        for name in self.performances() {
            match change(name).await {
                Ok(outcome) => outcomes.0.push(outcome),
                Err(lost @ Failure::Unreachable(_)) => return output.print(&outcomes).and(Err(lost)),
                Err(refusal @ Failure::Refused(reason, _)) if harmless.contains(&reason) => {
                    eprintln!("skipped {}: {refusal}", short(name));
                }
                Err(refusal) => {
                    eprintln!("failed for {}: {refusal}", short(name));
                    failed += 1;
                }
            }
        }
        output.print(&outcomes)?;
        match failed {
            0 => Ok(outcomes.0),
            _ => {
                Err(Failure::failed(format!("{failed} of {} performances failed", self.performances().len())))
            }
        }
    }
}

#[derive(Serialize)]
#[serde(transparent)]
struct Outcomes<T>(Vec<T>);

impl<T: Shown> Shown for Outcomes<T> {
    fn text(&self) -> String {
        if self.0.is_empty() {
            return "nothing was changed".to_owned();
        }
        self.0.iter().map(Shown::text).collect::<Vec<_>>().join("\n")
    }
}

async fn read_show(on: &Node, name: String) -> Result<Show, Failure> {
    Ok(on.call(GetShowRequest { name }).await?)
}

/// The `show` and the `performances` of new codes or of a campaign, from targets that must exist.
///
/// The node follows one show. A further show stands for its present dates.
pub(super) async fn find_scope(on: &Node, typed: &[String]) -> Result<(String, Vec<String>), Failure> {
    let (mut show, mut performances) = (String::new(), Vec::new());
    for typed in typed {
        match Target::find(on, typed).await? {
            Target::Show { name, .. } if show.is_empty() || show == name => show = name,
            Target::Show { name, performances: dates } => {
                eprintln!("Only {show} is followed, so dates that {name} gains later are not included.");
                performances.extend(dates);
            }
            Target::Performance(name) => performances.push(name),
        }
    }
    performances.sort_unstable();
    performances.dedup();
    Ok((show, performances))
}

/// The performances of several targets, each once.
pub(super) async fn expand(on: &Node, typed: &[String]) -> Result<Vec<String>, Failure> {
    let mut all = Vec::new();
    for typed in typed {
        for name in Target::find_or_deleted(on, typed).await?.performances() {
            if !all.contains(name) {
                all.push(name.clone());
            }
        }
    }
    Ok(all)
}
