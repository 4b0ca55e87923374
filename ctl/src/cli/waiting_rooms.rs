//! Arguments of the commands for waiting rooms.

use clap::builder::NonEmptyStringValueParser;
use clap::{Args, Subcommand};

use super::box_office::RowLimit;
use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum WaitingRoomsCommand {
    /// Lists the waiting rooms with their settings
    List(RowLimit),
    /// Shows the queue, the pace, the forecast and the seats left; verify-draw reads its JSON output
    Status(RoomChoice),
    /// Stops admissions; buyers can still enter the queue, and admitted buyers carry on
    Pause(RoomChoice),
    /// Resumes admissions
    Resume(RoomChoice),
    /// Limits the admissions per minute
    Cap {
        #[command(flatten)]
        choice: RoomChoice,
        /// Maximum admissions per minute over all performances, or "none"
        #[arg(value_name = "N|none", value_parser = read_cap)]
        per_minute: u32,
    },
    /// Admits a buyer at once, ahead of the queue
    Admit {
        #[command(flatten)]
        choice: RoomChoice,
        /// Id of the buyer
        #[arg(value_parser = NonEmptyStringValueParser::new())]
        buyer: String,
        /// Performance, such as swan-lake [default: the room's only performance]
        #[arg(long = "for", value_name = "PERFORMANCE", value_parser = names::performance)]
        performance: Option<String>,
    },
    /// Ends the wait for a beacon that is down, with a draw that buyers cannot verify
    DrawLocally(RoomChoice),
    /// Deletes a waiting room with its queue, once no open or future phase names it
    Delete(RoomChoice),
}

#[derive(Debug, Args)]
pub(crate) struct RoomChoice {
    /// Waiting room, such as swan-lake
    #[arg(value_parser = names::waiting_room)]
    pub(crate) room: String,
}

impl WaitingRoomsCommand {
    /// The rooms and performances that the arguments name.
    pub(crate) fn typed_names(&self) -> Vec<String> {
        match self {
            Self::List(_) => Vec::new(),
            Self::Admit { choice, performance, .. } => {
                std::iter::once(&choice.room).chain(performance).cloned().collect()
            }
            Self::Status(choice)
            | Self::Pause(choice)
            | Self::Resume(choice)
            | Self::Cap { choice, .. }
            | Self::DrawLocally(choice)
            | Self::Delete(choice) => vec![choice.room.clone()],
        }
    }

    /// Whether the command asks for confirmation.
    pub(crate) fn disrupts(&self) -> bool {
        matches!(self, Self::Pause(_) | Self::Admit { .. } | Self::DrawLocally(_) | Self::Delete(_))
    }
}

/// The API writes "no cap" as 0, but an operator who types 0 may expect admissions to stop.
fn read_cap(text: &str) -> Result<u32, String> {
    match text.parse() {
        Ok(0) => {
            Err("write none to remove the cap, or use `waiting-rooms pause` to stop admissions".to_owned())
        }
        Ok(per_minute) => Ok(per_minute),
        Err(_) if text.eq_ignore_ascii_case("none") => Ok(0),
        Err(_) => Err("expected a whole number such as 600, or none".to_owned()),
    }
}
