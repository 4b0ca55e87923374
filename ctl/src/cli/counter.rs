//! Arguments of the commands for sales at the counter, and for allotments.

use clap::builder::NonEmptyStringValueParser;
use clap::{ArgGroup, Args, Subcommand, value_parser};

use super::contacts::ContactFields;
use crate::names;

/// Most seats of a hold at the box office.
const SEATS_MAX: i64 = 100;

#[derive(Debug, Subcommand)]
pub(crate) enum CounterCommand {
    /// Sells seats for cash or by card terminal; shows the price first
    Sell(SaleTerms),
    /// Issues complimentary tickets
    Comp(GiftTerms),
    /// Replaces seats of an order with free seats; no money moves
    Exchange(ExchangeTerms),
    /// Corrects whether a sale at the counter was paid in cash or by card; no money moves
    CorrectChannel(ChannelTerms),
}

impl CounterCommand {
    /// The performance or order that the command is about.
    pub(crate) fn subject(&self) -> &str {
        match self {
            Self::Sell(SaleTerms { seats, .. }) | Self::Comp(GiftTerms { seats, .. }) => &seats.performance,
            Self::Exchange(ExchangeTerms { order, .. })
            | Self::CorrectChannel(ChannelTerms { order, .. }) => order,
        }
    }
}

/// Named seats, or a number of best available seats.
#[derive(Debug, Args)]
#[command(group = ArgGroup::new("choice").required(true))]
pub(crate) struct CounterSeats {
    /// Performance, such as swan-lake
    #[arg(value_parser = names::performance)]
    pub(crate) performance: String,
    /// Seat, such as Stalls/A/3, a range, such as Stalls/A/3-6, or a standing place, such as Floor/120; may be repeated
    #[arg(long = "seat", value_name = "LABEL", group = "choice")]
    pub(crate) labels: Vec<String>,
    /// Number of best available seats, at most 100
    #[arg(long, value_name = "N", group = "choice", value_parser = value_parser!(u32).range(1..=SEATS_MAX))]
    pub(crate) count: Option<u32>,
    /// With --count: only this zone or standing area
    #[arg(long, conflicts_with = "labels")]
    pub(crate) zone: Option<String>,
    /// With --count: only this category
    #[arg(long, conflicts_with = "labels")]
    pub(crate) category: Option<String>,
    /// Takes the seats from this allotment, such as house [default: the public sale]
    #[arg(long, value_name = "ID")]
    pub(crate) allotment: Option<String>,
    /// Buyer id of the customer [default: a new id that starts with counter-]
    #[arg(long, value_name = "ID", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) buyer: Option<String>,
    #[command(flatten)]
    pub(crate) contact: ContactFields,
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("payment").required(true))]
pub(crate) struct SaleTerms {
    #[command(flatten)]
    pub(crate) seats: CounterSeats,
    /// The customer pays in cash
    #[arg(long, group = "payment")]
    pub(crate) cash: bool,
    /// The customer pays at your card terminal
    #[arg(long, group = "payment")]
    pub(crate) card: bool,
    /// Sells the next N seats as this ticket type, such as Child=2; may be repeated [default: ordinary tickets]
    #[arg(long = "ticket", value_name = "TYPE=N", value_parser = read_ticket_count)]
    pub(crate) tickets: Vec<(String, u8)>,
    /// Promo code of a campaign; its coupon is claimed for the customer
    #[arg(long, value_name = "CODE")]
    pub(crate) promo_code: Option<String>,
    /// Reference that is stored with the order, such as a receipt number; no personal data
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub(crate) reference: String,
}

#[derive(Debug, Args)]
pub(crate) struct GiftTerms {
    #[command(flatten)]
    pub(crate) seats: CounterSeats,
    /// Reason that is stored with the order, such as press; no personal data
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub(crate) note: String,
}

#[derive(Debug, Args)]
pub(crate) struct ExchangeTerms {
    /// Order, such as swan-lake/7
    #[arg(value_parser = names::required_order)]
    pub(crate) order: String,
    /// Seat to give back, such as Stalls/A/3, or A/3 or 3 if unique in the order; may be repeated [default: all]
    #[arg(long = "seat", value_name = "LABEL")]
    pub(crate) old_labels: Vec<String>,
    /// New seat or range, such as Stalls/C/5-6, in the order of the old seats; may be repeated
    #[arg(long = "to", value_name = "LABEL", required = true)]
    pub(crate) new_labels: Vec<String>,
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("payment").required(true))]
pub(crate) struct ChannelTerms {
    /// Order, such as swan-lake/7
    #[arg(value_parser = names::required_order)]
    pub(crate) order: String,
    /// The customer has paid in cash
    #[arg(long, group = "payment")]
    pub(crate) cash: bool,
    /// The customer has paid at your card terminal
    #[arg(long, group = "payment")]
    pub(crate) card: bool,
    /// Reason that is stored in the order's history; no personal data
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub(crate) reason: String,
}

#[derive(Debug, Subcommand)]
pub(crate) enum AllotmentsCommand {
    /// Lists allotments with their free seats and times
    List {
        /// Performance or show, such as swan-lake
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        target: String,
    },
    /// Gives the seats of an allotment to the public sale, for good
    Release {
        /// Performance or show, such as swan-lake
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        target: String,
        /// Id of the allotment, such as house
        allotment: String,
    },
}

fn read_ticket_count(text: &str) -> Result<(String, u8), String> {
    let parts = text.rsplit_once('=').and_then(|(name, count)| Some((name.to_owned(), count.parse().ok()?)));
    parts
        .filter(|(name, count)| !name.is_empty() && *count > 0)
        .ok_or_else(|| "expected a ticket type and a number of seats, such as Child=2".to_owned())
}
