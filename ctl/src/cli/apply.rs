//! Arguments of `apply`.

use std::path::PathBuf;

use clap::{Args, ValueEnum, ValueHint};
use earlybird_proto::v1;

#[derive(Debug, Args)]
pub(crate) struct ApplyTerms {
    /// Sale files, such as the sale.toml that init writes; all are validated before the first is applied
    #[arg(required = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(crate) files: Vec<PathBuf>,
    /// Validates the files and shows the changes without applying them
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Writes every value of the files, also over changes that were made elsewhere
    #[arg(long)]
    pub(crate) overwrite: bool,
    /// A new start only corrects a mistake; without this, a date with buyers is postponed, and they get full refunds
    #[arg(long)]
    pub(crate) correction: bool,
    /// Adds new dates although dates that the file lacks stay on sale
    #[arg(long)]
    pub(crate) keep_omitted_dates: bool,
    /// What a new time zone of the venue means for its coming dates that are not in the file
    #[arg(long, value_name = "CHOICE")]
    pub(crate) zone_change: Option<ZoneChange>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum ZoneChange {
    /// Each date keeps its time of day
    KeepLocalTimes,
    /// Each date starts at the same instant, and shows another time of day
    KeepInstants,
}

impl From<ZoneChange> for v1::ZoneChange {
    fn from(choice: ZoneChange) -> Self {
        match choice {
            ZoneChange::KeepLocalTimes => Self::KeepLocalTimes,
            ZoneChange::KeepInstants => Self::KeepInstants,
        }
    }
}
