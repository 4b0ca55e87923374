//! `tickets`: lists, prints and reissues tickets, and lists and rotates their signing keys.

use std::fs::File;
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;

use data_encoding::BASE32_NOPAD;
use earlybird_proto::Reason;
use earlybird_proto::v1::{
    GetTicketsPdfRequest, ListTicketKeysRequest, ListTicketsRequest, ReissueTicketRequest,
    RotateTicketKeyRequest, TicketKey,
};
use uuid::Uuid;

use super::counter::Counter;
use super::pages::{read_all, read_first};
use super::retry::call_until_known;
use crate::cli::{Manner, TicketsCommand};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::{Listing, Output};
use crate::rows::{SavedTickets, TicketKeyRow, TicketTable};

pub(super) async fn tickets(on: &Node, manner: Manner, command: TicketsCommand) -> Result<(), Failure> {
    match command {
        TicketsCommand::List { parent, buyer, codes, rows } => {
            let buyer_id = buyer.unwrap_or_default();
            let request = ListTicketsRequest {
                parent,
                buyer_id,
                without_codes: !codes,
                with_names: true,
                ..Default::default()
            };
            manner.output.print(&TicketTable::new(read_first(on, rows, request).await?))
        }
        TicketsCommand::Reissue { performance, label } => {
            let seat = find_single_seat(on, &performance, &label).await?;
            let question =
                format!("Void the code of {label} in {}, and issue a new one?", short(&performance));
            confirm(manner, &question)?;
            let request = ReissueTicketRequest { performance, seat, request_id: Uuid::new_v4().to_string() };
            let ticket = call_until_known(on, &request);
            let ticket = ticket.await.map_err(|status| match Failure::from(status) {
                // The node's message has the seat's index, which people do not know.
                Failure::NotFound(reason @ Reason::TicketNotFound, _) => {
                    Failure::failed(format!("{label} has no valid ticket ({})", reason.as_str_name()))
                }
                failure => failure,
            })?;
            manner.output.print(&TicketTable::new(vec![ticket]))
        }
        TicketsCommand::Pdf { order, file, language } => {
            let request = GetTicketsPdfRequest {
                buyer_id: String::new(),
                order,
                language: language.unwrap_or_default(),
            };
            let pdf = on.call(request).await?;
            let file = file.unwrap_or_else(|| pdf.file_name.replace('/', "-").into());
            // The codes of the tickets let anybody in who can read the file.
            let created = File::options().write(true).create_new(true).mode(0o600).open(&file);
            let saved = created.and_then(|mut created| created.write_all(&pdf.content));
            saved.map_err(|error| Failure::failed(format!("cannot write {}: {error}", file.display())))?;
            manner.output.print(&SavedTickets {
                file: file.display().to_string(),
                missing_scripts: pdf.missing_scripts,
            })
        }
        TicketsCommand::Keys => {
            let listed = on.call(ListTicketKeysRequest {}).await?;
            print_keys(manner.output, listed.keys)
        }
        TicketsCommand::RotateKey { start_after } => {
            let request = RotateTicketKeyRequest {
                start_after: Some(
                    start_after
                        .try_into()
                        .map_err(|_| Failure::usage("--start-after may be at most 30 days"))?,
                ),
                request_id: Uuid::new_v4().to_string(),
            };
            let delay = humantime::format_duration(start_after);
            confirm(manner, &format!("Add a signing key for all performances, which starts in {delay}?"))?;
            let key = call_until_known(on, &request);
            print_keys(manner.output, vec![key.await?])
        }
    }
}

fn print_keys(output: Output, keys: Vec<TicketKey>) -> Result<(), Failure> {
    output.print(&Listing::<TicketKeyRow>::of(keys, "no keys"))
}

pub(super) async fn find_single_seat(on: &Node, performance: &str, label: &str) -> Result<u32, Failure> {
    match Counter::open(on, performance).await?.find_seats(&[label.to_owned()])?[..] {
        [seat] => Ok(seat),
        _ => Err(Failure::usage(format!("{label} is a range, and this command takes one seat"))),
    }
}

/// The seat whose valid ticket has this code. Unlike a scan, the search is not recorded.
pub(super) async fn find_code(on: &Node, performance: &str, typed: &str) -> Result<u32, Failure> {
    let code = typed.trim().to_ascii_uppercase();
    let unknown = || Failure::failed(format!("no valid ticket of {} has this code", short(performance)));
    let bytes = BASE32_NOPAD.decode(code.as_bytes()).unwrap_or_default();
    let Some(&[high, middle, low]) = bytes.get(9..12) else { return Err(unknown()) };
    let seat = u32::from_be_bytes([0, high, middle, low]);
    // The node signs each code that it lists, so only the codes of one order are read.
    let all =
        ListTicketsRequest { parent: performance.to_owned(), without_codes: true, ..Default::default() };
    let ticket = read_all(on, all).await?.into_iter().find(|ticket| ticket.seat == seat);
    let of_order = ListTicketsRequest { parent: ticket.ok_or_else(unknown)?.order, ..Default::default() };
    let is_valid = read_all(on, of_order).await?.iter().any(|ticket| ticket.code == code);
    is_valid.then_some(seat).ok_or_else(unknown)
}
