//! Arguments of the commands for mail.

use clap::Subcommand;
use clap::builder::NonEmptyStringValueParser;

use super::box_office::RowLimit;
use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum MailCommand {
    /// Lists the messages that wait and those of the last 30 days, newest first
    List {
        /// Performance, such as swan-lake [default: all]
        #[arg(value_parser = names::performance)]
        performance: Option<String>,
        /// Only messages in this state
        #[arg(long, value_parser = ["waiting", "sent", "failed", "dropped"], ignore_case = true)]
        state: Option<String>,
        /// Only messages to this buyer
        #[arg(long, value_name = "ID", value_parser = NonEmptyStringValueParser::new())]
        buyer: Option<String>,
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Prints a message as it would be sent now
    Preview {
        /// Message, as list prints it
        #[arg(value_parser = names::mail)]
        message: String,
        /// Prints the HTML part instead of the text
        #[arg(long)]
        html: bool,
    },
    /// Sends a message again, to the buyer's present address
    Resend {
        /// Message, as list prints it
        #[arg(value_parser = names::mail)]
        message: String,
    },
    /// Sends all failed messages again, to the present addresses
    ResendFailed {
        /// Performance, such as swan-lake [default: all]
        #[arg(value_parser = names::performance)]
        performance: Option<String>,
    },
    /// Sends a text to all ticket holders of a performance
    Announce {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Subject of the message
        #[arg(long)]
        subject: String,
        /// Plain text of at most 2,000 characters; an empty line starts a new paragraph
        #[arg(long)]
        text: String,
    },
    /// Sends a message with a sample ticket, and prints the answer of the mail server
    Test {
        /// Address of the recipient
        email: String,
        /// Language of the message, such as ko [default: mail.language]
        #[arg(long, value_name = "TAG")]
        language: Option<String>,
        /// The organiser whose sender is used [default: that of your token, or the house]
        #[arg(long, value_name = "NAME")]
        organiser: Option<String>,
    },
}
