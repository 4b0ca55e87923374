//! Arguments of `postpone`.

use clap::Args;

use crate::names;

#[derive(Debug, Args)]
pub(crate) struct PostponeTerms {
    /// Performance, such as swan-lake
    #[arg(value_parser = names::performance)]
    pub(crate) performance: String,
    /// New start at the venue, such as "2027-05-08 19:30"
    #[arg(long, value_name = "TIME")]
    pub(crate) to: String,
    /// Reason that buyers read
    #[arg(long)]
    pub(crate) reason: String,
    /// End of the full refunds, as a time at the venue [default: the end of the 14th day, or the new start if that is earlier]
    #[arg(long, value_name = "TIME")]
    pub(crate) refunds_until: Option<String>,
}
