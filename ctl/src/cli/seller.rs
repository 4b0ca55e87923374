//! Arguments of `seller`.

use clap::Args;

#[derive(Debug, Args)]
pub(crate) struct SellerFields {
    /// Organiser whose profile it is [default: that of your token, or the house]
    #[arg(long, value_name = "NAME")]
    pub(crate) organiser: Option<String>,
    /// Name for buyers
    #[arg(long, value_name = "TEXT")]
    pub(crate) name: Option<String>,
    /// Address on tickets and receipts
    #[arg(long, value_name = "TEXT")]
    pub(crate) postal_address: Option<String>,
    /// E-mail address or phone number for buyers
    #[arg(long, value_name = "TEXT")]
    pub(crate) contact: Option<String>,
    /// Tax number on receipts
    #[arg(long, value_name = "TEXT")]
    pub(crate) tax_number: Option<String>,
    /// JPEG, PNG or WebP file of at most 10 MiB
    #[arg(long, value_name = "FILE")]
    pub(crate) logo: Option<String>,
    /// Colour of buttons and tickets, such as '#7a1f3d'
    #[arg(long, value_name = "COLOUR", alias = "color")]
    pub(crate) colour: Option<String>,
    /// Time zone of reports, and of venues without one, such as Europe/London
    #[arg(long, value_name = "ZONE")]
    pub(crate) time_zone: Option<String>,
    /// Currency of new performances that name none, such as GBP
    #[arg(long, value_name = "CODE")]
    pub(crate) currency: Option<String>,
    /// Tax rate of those performances, such as VAT=20
    #[arg(long, value_name = "NAME=PERCENT")]
    pub(crate) tax: Option<String>,
    /// Markdown file with the terms that buyers accept
    #[arg(long, value_name = "FILE")]
    pub(crate) terms: Option<String>,
    /// Whether members get a mail with their birthday coupon
    #[arg(long, value_name = "BOOL")]
    pub(crate) birthday_mail: Option<bool>,
}
