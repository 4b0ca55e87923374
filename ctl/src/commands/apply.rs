//! `apply`.
//!
//! ```text
//! file ──► compare with what there is, and validate ──► ask ──► the venue ──► waiting rooms ──► performances ──► their show ──► codes, campaigns, ballots
//! ```
//!
//! Nothing is changed unless the whole file is valid. What exists is not created again, so an interrupted run continues the next time.

mod allotments;
mod ballot;
mod campaign;
mod code_set;
mod dates;
mod past_times;
mod performance;
mod phase_rooms;
mod scope;
mod seating_plan;
mod show;
mod sign_in;
mod spelling;
mod standing_areas;
mod steps;
mod summary;
mod terms;
mod venue;
mod waiting_room;

use std::collections::HashMap;
use std::path::Path;

use earlybird_proto::v1::Campaign;

use self::ballot::{WantedBallot, compare_ballot, put_ballot};
use self::campaign::{WantedCampaign, compare_campaign, put_campaign, validate_campaign};
use self::code_set::{WantedCodes, compare_codes, put_codes};
use self::dates::{keep_dropped_dates, warn_of_dropped_dates};
use self::performance::{HostVenues, WantedPerformance, compare_performance, put_performance};
use self::phase_rooms::check_named_rooms;
use self::show::{WantedShow, compare_show, put_show};
use self::sign_in::{SIGN_IN_KEY, check_sign_in};
use self::steps::{Review, Wanted};
use self::summary::Summary;
use self::venue::{WantedVenue, compare_venue, put_venue};
use self::waiting_room::{WantedRoom, compare_room, put_room};
use crate::cli::{Connection, Manner};
use crate::confirm::{can_ask, confirm};
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::Shown as _;
use crate::rows::Changes;
use crate::sale_file::{FieldChange, SaleFile, write_line};

/// Everything in a file, compared with what there is.
struct WantedSale<'f> {
    venue: WantedVenue<'f>,
    rooms: Vec<WantedRoom<'f>>,
    performances: Vec<WantedPerformance<'f>>,
    show: Option<WantedShow<'f>>,
    code_sets: Vec<WantedCodes<'f>>,
    campaigns: Vec<WantedCampaign<'f>>,
    ballots: Vec<WantedBallot<'f>>,
    /// The changes as people read them, by the name of each resource that has amounts or relative times.
    readable: HashMap<String, Vec<FieldChange>>,
}

pub(crate) async fn apply(
    connection: &Connection,
    manner: Manner,
    path: &Path,
    is_dry_run: bool,
) -> Result<(), Failure> {
    let file = SaleFile::read(path)?;
    if !is_dry_run && file.faults.is_empty() {
        can_ask(manner)?;
    }
    let (on, sale) = check_file(connection, &file).await?;
    let (changes, summary) = list_changes(&sale);
    if !is_dry_run && !changes.is_empty() {
        if !manner.yes {
            eprintln!("{}", changes.text());
        }
        confirm(manner, "Make these changes?")?;
        put_sale(&on, sale).await?;
    }
    manner.output.print(&changes)?;
    // On the error stream: programs read the other one.
    eprintln!("{}", summary.describe(is_dry_run));
    Ok(())
}

/// Fails with all errors of the file. A node also checks a file that has errors already, so that one run lists both kinds.
async fn check_file<'f>(
    connection: &Connection,
    file: &'f SaleFile,
) -> Result<(Node, WantedSale<'f>), Failure> {
    let mut review = Review { faults: file.faults.clone(), notes: Vec::new(), can_validate: true };
    let compared = async {
        let on = Node::connect(connection).await?;
        let sale = compare_sale(&on, file, &mut review).await?;
        Ok::<_, Failure>((on, sale))
    };
    let compared = compared.await;
    for note in &review.notes {
        eprintln!("{}", write_line(note));
    }
    if review.faults.is_empty() {
        return compared;
    }
    if let Err(failure) = compared {
        eprintln!("warning: the file may have more errors, which only a node can find: {failure}");
    }
    Err(if file.faults.is_empty() { Failure::failed(review.faults) } else { Failure::usage(review.faults) })
}

async fn compare_sale<'f>(
    on: &Node,
    file: &'f SaleFile,
    review: &mut Review,
) -> Result<WantedSale<'f>, Failure> {
    let mut venue = compare_venue(on, file, review).await?;
    let mut hosts = HostVenues::new(&mut venue);
    let (mut performances, mut readable) = (Vec::new(), HashMap::new());
    for section in &file.performances {
        let (performance, changes) = compare_performance(on, section, &mut hosts, review).await?;
        readable.insert(performance.name.clone(), changes);
        performances.push(performance);
    }
    let mut rooms = Vec::new();
    for section in &file.waiting_rooms {
        rooms.push(compare_room(on, section, &performances, review).await?);
    }
    check_named_rooms(on, &performances, &rooms, review).await?;
    let show = match &file.show {
        Some(section) => Some(compare_show(on, section, &performances, review).await?),
        None => None,
    };
    warn_of_dropped_dates(on, &performances, show.as_ref(), review).await?;
    let (mut code_sets, mut campaigns) = (Vec::new(), Vec::new());
    for section in &file.code_sets {
        code_sets.push(compare_codes(on, file, section, &code_sets, review).await?);
    }
    for section in &file.campaigns {
        let mut campaign = compare_campaign(on, file, section, review).await?;
        // The amounts of an existing campaign never change.
        if !campaign.exists {
            readable.insert(
                campaign.name.clone(),
                section.compare_readably(&Campaign::default(), &campaign.wanted)?,
            );
        } else if let Some(show) = &show {
            keep_dropped_dates(&mut campaign, &performances, &show.wanted);
        }
        validate_campaign(on, &campaign, &campaigns, review).await?;
        campaigns.push(campaign);
    }
    let mut ballots = Vec::new();
    for section in &file.ballots {
        ballots.push(compare_ballot(on, (file, section), &performances, review).await?);
    }
    check_sign_in(on, &performances, &ballots, review).await?;
    Ok(WantedSale { venue, rooms, performances, show, code_sets, campaigns, ballots, readable })
}

fn list_changes(sale: &WantedSale<'_>) -> (Changes, Summary) {
    fn outline<'w, T>(resource: &'w Wanted<'_, T>) -> (&'w String, bool, &'w Vec<FieldChange>) {
        (&resource.name, resource.exists, &resource.changes)
    }
    let resources = std::iter::once(outline(&sale.venue.venue))
        .chain(sale.rooms.iter().map(outline))
        .chain(sale.performances.iter().map(outline))
        .chain(sale.show.iter().map(outline))
        .chain(sale.code_sets.iter().map(outline))
        .chain(sale.campaigns.iter().map(outline))
        .chain(sale.ballots.iter().map(outline));
    let (mut changes, mut summary) = (Changes::default(), Summary::default());
    for (name, exists, literal) in resources {
        changes.add(name, literal, sale.readable.get(name).unwrap_or(literal));
        summary.count(name, exists, !literal.is_empty());
    }
    (changes, summary)
}

async fn put_sale(on: &Node, mut sale: WantedSale<'_>) -> Result<(), Failure> {
    // A date can join a waiting room only after the room's other dates have changed their sign-in.
    sale.performances.sort_by_key(|date| {
        let changes = |field| date.changes.iter().any(|change| change.outer_field() == field);
        if date.exists && changes(SIGN_IN_KEY) { u8::from(changes("phases")) } else { u8::MAX }
    });
    let mut done = Vec::new();
    let made = async {
        let name = sale.venue.venue.name.clone();
        put_venue(on, sale.venue).await?;
        done.push(name);
        for room in sale.rooms {
            let name = room.name.clone();
            put_room(on, room).await?;
            done.push(name);
        }
        for performance in sale.performances {
            let name = performance.name.clone();
            put_performance(on, performance).await?;
            done.push(name);
        }
        if let Some(show) = sale.show {
            let name = show.name.clone();
            put_show(on, show).await?;
            done.push(name);
        }
        for set in sale.code_sets {
            let name = set.name.clone();
            put_codes(on, set).await?;
            done.push(name);
        }
        for campaign in sale.campaigns {
            let name = campaign.name.clone();
            put_campaign(on, campaign).await?;
            done.push(name);
        }
        for ballot in sale.ballots {
            let name = ballot.name.clone();
            put_ballot(on, ballot).await?;
            done.push(name);
        }
        Ok(())
    };
    let made = made.await;
    if made.is_err() && !done.is_empty() {
        eprintln!("Applied so far: {}. Apply the file again for the rest.", done.join(", "));
    }
    made
}
