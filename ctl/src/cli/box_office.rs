//! Arguments of the commands for orders, refunds, coupons and jobs.

use clap::builder::NonEmptyStringValueParser;
use clap::{ArgGroup, Args, Subcommand};

use crate::names;
use crate::output::Output;
use crate::period::Period;

/// The length of a list.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct RowLimit {
    /// Maximum number of rows [default: all, or 50 of a table at a terminal]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) limit: Option<u32>,
    #[arg(from_global)]
    pub(crate) output: Output,
}

/// Whether a command waits for the job that it starts.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Waiting {
    /// Shows the job's progress until it ends, and fails if the job fails [default unless --yes is given]
    #[arg(long)]
    pub(crate) wait: bool,
}

#[derive(Debug, Args)]
pub(crate) struct OrderFilter {
    /// Performance or show, such as swan-lake [default: all]
    #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
    pub(crate) target: Option<String>,
    /// Only orders of this buyer
    #[arg(long, value_name = "ID", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) buyer: Option<String>,
    /// Only orders with exactly this reference of the shop
    #[arg(long, value_name = "TEXT", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) reference: Option<String>,
    /// Only orders with this text in the buyer's name, address, phone number or id, or in the booking reference, reference, payment key or performance id
    #[arg(long, value_name = "TEXT")]
    pub(crate) search: Option<String>,
    /// Only orders in this state, such as paid or awaiting-deposit; may be repeated
    #[arg(long = "state", value_name = "STATE", value_parser = names::order_state)]
    pub(crate) states: Vec<i32>,
    /// Only orders that were sold this way: online, cash, card or complimentary; may be repeated
    #[arg(long = "channel", value_name = "CHANNEL", value_parser = names::channel)]
    pub(crate) channels: Vec<i32>,
    #[command(flatten)]
    pub(crate) period: Period,
    /// Lists the oldest orders first
    #[arg(long)]
    pub(crate) oldest_first: bool,
    /// Prints CSV
    #[arg(long, conflicts_with = "output")]
    pub(crate) csv: bool,
    #[command(flatten)]
    pub(crate) rows: RowLimit,
}

#[derive(Debug, Args)]
pub(crate) struct RefundTerms {
    /// Order, such as swan-lake/7
    #[arg(value_parser = names::required_order)]
    pub(crate) order: String,
    /// Seat to refund, such as Stalls/A/3, or A/3 or 3 if unique in the order; may be repeated [default: all]
    #[arg(long = "seat", value_name = "LABEL")]
    pub(crate) seats: Vec<String>,
    /// Total fee to keep, in the order's currency, such as 2.50 [default: no fee]
    #[arg(long, value_name = "AMOUNT")]
    pub(crate) fee: Option<String>,
    /// Applies the deadline and the fees of the refund policy, as if the buyer had asked
    #[arg(long, conflicts_with_all = ["fee", "paid_outside", "paid_by_provider"])]
    pub(crate) apply_policy: bool,
    /// Note that is stored with the refund
    #[arg(long, default_value = "", hide_default_value = true)]
    pub(crate) reason: String,
    /// Shows the quote without refunding
    #[arg(long)]
    pub(crate) dry_run: bool,
    /// Records money that you have returned in cash or by transfer; the provider pays nothing
    #[arg(long, conflicts_with = "paid_by_provider")]
    pub(crate) paid_outside: bool,
    /// Records money that was already returned in the provider's console
    #[arg(long)]
    pub(crate) paid_by_provider: bool,
    /// The buyer's bank, such as "Shinhan Bank", 신한은행 or 88, for an order that was paid by bank transfer
    #[arg(long, value_name = "BANK", requires_all = ["account", "holder"])]
    pub(crate) bank: Option<String>,
    /// Number of the buyer's account
    #[arg(long, value_name = "NUMBER", requires = "bank")]
    pub(crate) account: Option<String>,
    /// Name of the account holder
    #[arg(long, value_name = "NAME", requires = "bank")]
    pub(crate) holder: Option<String>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum JobsCommand {
    /// Lists jobs, newest first
    List(RowLimit),
    /// Shows a job
    Show {
        /// Job, as the list names it
        #[arg(value_parser = names::job)]
        job: String,
    },
    /// Shows a job's progress until it ends, and fails if the job fails
    Wait {
        /// Job, as the list names it
        #[arg(value_parser = names::job)]
        job: String,
    },
    /// Starts a job, for example to retry the refunds of a cancellation
    Start {
        /// Kind of job: performance-cancellation, buyer-erasure, birthday or coupon-expiry
        kind: String,
        /// Arguments of that kind, such as performance=swan-lake
        #[arg(value_name = "NAME=VALUE", value_parser = read_job_argument)]
        arguments: Vec<(String, String)>,
        #[command(flatten)]
        waiting: Waiting,
    },
    /// Stops a job after its current step; finished steps are not undone
    Cancel {
        /// Job, as the list names it
        #[arg(value_parser = names::job)]
        job: String,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum CouponsCommand {
    /// Lists the campaigns with their discount and stock
    Campaigns(RowLimit),
    /// Creates a campaign, which defines the discount of its coupons
    Create(CampaignTerms),
    /// Issues coupons of a campaign to members; several members are served by a job
    Issue(Recipients),
    /// Lists the coupons of a member, newest first
    List {
        /// Member id, which is the buyer id
        member: String,
        #[command(flatten)]
        rows: RowLimit,
    },
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("discount"), group = ArgGroup::new("benefit").required(true).multiple(true))]
pub(crate) struct CampaignTerms {
    /// Id of the new campaign, such as spring
    #[arg(value_parser = names::campaign)]
    pub(crate) campaign: String,
    /// Name that buyers see [default: the id]
    #[arg(long)]
    pub(crate) name: Option<String>,
    /// Discount in percent, such as 10 or 12.5
    #[arg(long = "percent", value_name = "PERCENT", groups = ["discount", "benefit"], value_parser = read_basis_points)]
    pub(crate) basis_points: Option<u32>,
    /// Discount as an amount, such as 5.00
    #[arg(long, groups = ["discount", "benefit"], requires = "currency")]
    pub(crate) amount: Option<String>,
    /// Currency of the amount, such as USD
    #[arg(long, value_name = "CODE")]
    pub(crate) currency: Option<String>,
    /// Days for which a coupon is valid after it is issued
    #[arg(long, value_name = "N")]
    pub(crate) valid_days: u32,
    /// Maximum number of coupons, or with --promo-code of orders [default: no limit]
    #[arg(long, value_name = "N")]
    pub(crate) stock: Option<u64>,
    /// Maximum number of coupons for one member; 0 for no limit
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub(crate) per_member: u32,
    /// Limits the coupons to a performance, or to a show with its later dates; may be repeated [default: all]
    #[arg(long = "for", value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
    pub(crate) targets: Vec<String>,
    /// Lets buyers claim a coupon themselves
    #[arg(long)]
    pub(crate) claimable: bool,
    /// Code that a buyer types to claim a coupon, such as SPRING10; implies --claimable
    #[arg(long, value_name = "CODE", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) promo_code: Option<String>,
    /// Maximum number of seats of one order that a coupon discounts, the most expensive first [default: no limit]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) discounted_seats: Option<u32>,
    /// Sells the discounted seats without the booking fee; needs no discount
    #[arg(long, group = "benefit")]
    pub(crate) waive_booking_fee: bool,
    /// Makes a campaign of the house valid for the performances of all organisers too
    #[arg(long, conflicts_with = "targets")]
    pub(crate) covers_organisers: bool,
}

#[derive(Debug, Args)]
#[command(
    group = ArgGroup::new("audience").required(true),
    override_usage = "earlybirdctl coupons issue [OPTIONS] <CAMPAIGN> <MEMBER...|--grade <GRADE>|--everyone>"
)]
pub(crate) struct Recipients {
    /// Campaign, such as spring
    #[arg(value_parser = names::campaign)]
    pub(crate) campaign: String,
    /// Member ids
    #[arg(value_name = "MEMBER", group = "audience")]
    pub(crate) members: Vec<String>,
    /// Issues a coupon to every member of this grade
    #[arg(long, group = "audience", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) grade: Option<String>,
    /// Issues a coupon to every member
    #[arg(long, group = "audience")]
    pub(crate) everyone: bool,
    /// Also issues coupons to ids that have no member, contact or order yet
    #[arg(long)]
    pub(crate) allow_unknown: bool,
    #[command(flatten)]
    pub(crate) waiting: Waiting,
}

fn read_job_argument(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("expected a name and a value, such as buyer=ann")?;
    Ok((name.to_owned(), value.to_owned()))
}

/// Reads a percentage as hundredths of a percent.
fn read_basis_points(text: &str) -> Result<u32, String> {
    earlybird_text::decimals::parse_percent(text, 2)
        .filter(|points| *points > 0)
        .ok_or_else(|| "expected 0.01 to 100, with at most two decimals".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentages_are_exact() {
        assert_eq!(["10", "12,5%", "0.01", "100"].map(read_basis_points), [1_000, 1_250, 1, 10_000].map(Ok));
        for text in ["", "0", "100.01", "1.234", "-5", "ten"] {
            assert!(read_basis_points(text).is_err(), "{text}");
        }
    }
}
