//! Arguments of the commands for contacts.

use clap::builder::NonEmptyStringValueParser;
use clap::{Args, Subcommand};
use earlybird_text::contacts::{parse_email, parse_language, parse_name, parse_phone};

use super::box_office::{RowLimit, Waiting};

#[derive(Debug, Subcommand)]
pub(crate) enum ContactsCommand {
    /// Finds contacts
    Search {
        /// Part of a name, an address, a phone number or a buyer id, or a booking reference [default: all]
        text: Option<String>,
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Creates a buyer's contact, or changes the given fields; an empty value clears its field
    Update {
        /// Buyer id
        buyer: String,
        #[command(flatten)]
        fields: ContactFields,
        /// The organiser whose contact it is [default: that of your token, or the house]
        #[arg(long, value_name = "NAME")]
        organiser: Option<String>,
    },
    /// Shows the contact of an order, and whether its mail was refused
    Show(OrderHolder),
    /// Changes the given fields of an order's contact, ends its links, and mails the tickets again
    ///
    /// An empty value removes its field. Replacing or removing the address also voids the codes of the tickets.
    Correct {
        #[command(flatten)]
        holder: OrderHolder,
        #[command(flatten)]
        fields: ContactFields,
        /// Voids the codes of the tickets even if the address stays
        #[arg(long)]
        reissue: bool,
        /// Leaves the codes valid although the address changes, as for a buyer who has the printed tickets
        #[arg(long, conflicts_with = "reissue")]
        keep_codes: bool,
        /// For a gift: changes the details of its payer [default: those of its recipient]
        #[arg(long, conflicts_with = "recipient")]
        payer: bool,
    },
    /// Returns transferred tickets to the order's buyer, with new codes
    TakeBack {
        /// Order or booking reference
        #[arg(value_parser = NonEmptyStringValueParser::new())]
        order: String,
        /// The buyer id of their recipient, which `contacts show` names
        #[arg(long, value_name = "ID", value_parser = NonEmptyStringValueParser::new())]
        recipient: String,
    },
    /// Lists the orders that different buyers have made with one mailbox or phone number
    Duplicates {
        /// Performance, such as swan-lake
        #[arg(value_parser = crate::names::performance)]
        performance: String,
    },
    /// Lets the second account of a mailbox count as a person of its own
    Separate {
        /// Buyer id, which `contacts search` finds
        buyer: String,
        /// Makes the account count with its mailbox again
        #[arg(long)]
        undo: bool,
    },
    /// Prints the data that is stored about a buyer, as JSON
    Export {
        /// Buyer id
        buyer: String,
        /// The one person with this address; required for a guest whose browser has bought for several
        #[arg(long, value_name = "ADDRESS", value_parser = NonEmptyStringValueParser::new())]
        email: Option<String>,
    },
    /// Lists the buyers who have asked to be erased
    Requests(RowLimit),
    /// Erases a buyer for good, which also closes their request
    Erase {
        /// Buyer id
        buyer: String,
        /// The one person with this address; required for a guest whose browser has bought for several
        #[arg(long, value_name = "ADDRESS", value_parser = NonEmptyStringValueParser::new())]
        email: Option<String>,
        #[command(flatten)]
        waiting: Waiting,
    },
    /// Closes a buyer's request without erasing them
    Dismiss {
        /// Buyer id
        buyer: String,
    },
}

#[derive(Debug, Args)]
pub(crate) struct OrderHolder {
    /// Order, booking reference or reservation, such as swan-lake/7, CMRT-7 or swan-lake/holds/9
    #[arg(value_parser = NonEmptyStringValueParser::new())]
    pub(crate) order: String,
    /// The buyer id of a recipient of its tickets [default: the order's buyer]
    #[arg(long, value_name = "ID", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) recipient: Option<String>,
}

#[derive(Clone, Debug, Args)]
pub(crate) struct ContactFields {
    /// The buyer's name, which the door list and the tickets show
    #[arg(long, value_parser = parse_name)]
    pub(crate) name: Option<String>,
    /// The buyer's e-mail address, which gets the tickets if mail is on
    #[arg(long, value_name = "ADDRESS", value_parser = parse_email)]
    pub(crate) email: Option<String>,
    /// The buyer's phone number
    #[arg(long, value_name = "NUMBER", value_parser = parse_phone)]
    pub(crate) phone: Option<String>,
    /// The language of the buyer's mail, such as ko
    #[arg(long, value_name = "TAG", value_parser = parse_language)]
    pub(crate) language: Option<String>,
}
