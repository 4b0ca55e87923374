//! Arguments of `copy`.

use clap::Args;

use crate::names;

#[derive(Debug, Args)]
pub(crate) struct CopyTerms {
    /// Performance, such as swan-lake
    #[arg(value_parser = names::performance)]
    pub(crate) performance: String,
    /// Start of the copy at the venue, such as "2027-05-08 19:30"
    #[arg(long, value_name = "TIME")]
    pub(crate) to: String,
    /// Id of the copy [default: the original's, with the new day and time]
    #[arg(long)]
    pub(crate) id: Option<String>,
    /// Hides the copy from buyers until it is published
    #[arg(long)]
    pub(crate) draft: bool,
}
