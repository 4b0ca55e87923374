//! `ballots`: lists, shows and cancels ballots, and saves their records.

use std::path::Path;

use earlybird_proto::v1::{
    CancelBallotRequest, GetBallotRecordRequest, GetBallotRequest, ListBallotsRequest,
    WithdrawApplicationRequest,
};

use super::duplicates::list_duplicates;
use super::pages::read_all;
use crate::cli::{BallotsCommand, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::id_of;
use crate::output::Listing;
use crate::rows::{BallotFigures, BallotRow};

pub(super) async fn ballots(on: &Node, manner: Manner, command: BallotsCommand) -> Result<(), Failure> {
    let mut ballots = Vec::new();
    match command {
        BallotsCommand::List => {
            ballots = read_all(on, ListBallotsRequest { page_size: 100, ..Default::default() }).await?;
        }
        BallotsCommand::Show { ballot: name } => {
            let ballot = on.call_patiently(GetBallotRequest { name, with_payments: true }).await?;
            return manner.output.print(&BallotFigures::from(ballot));
        }
        BallotsCommand::Cancel { ballot: name } => {
            confirm(manner, &format!("Cancel the ballot {} for good?", id_of(&name)))?;
            ballots.push(on.call(CancelBallotRequest { name }).await?);
        }
        BallotsCommand::Duplicates { ballot } => return list_duplicates(on, manner.output, ballot).await,
        BallotsCommand::Withdraw { ballot, buyer } => {
            confirm(manner, &format!("Withdraw the application of {buyer} from {}?", id_of(&ballot)))?;
            on.call(WithdrawApplicationRequest { ballot, buyer_id: buyer }).await?;
            eprintln!(
                "The application is withdrawn. Its buyer gets no mail, and can apply again until the close."
            );
            return Ok(());
        }
        BallotsCommand::Record { ballot, file } => return save_record(on, &ballot, &file).await,
    }
    manner.output.print(&Listing::<BallotRow>::of(ballots, "no ballots"))
}

async fn save_record(on: &Node, name: &str, file: &Path) -> Result<(), Failure> {
    let (mut record, mut token) = (String::new(), Some(String::new()));
    while let Some(page_token) = token {
        let page = on.call(GetBallotRecordRequest { name: name.to_owned(), page_token }).await?;
        record += &page.text;
        token = Some(page.next_page_token).filter(|next| !next.is_empty());
    }
    std::fs::write(file, record).map_err(|error| Failure::failed(format!("{}: {error}", file.display())))
}
