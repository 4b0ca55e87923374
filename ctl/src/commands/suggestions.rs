//! Adds a suggestion to the error about a performance, show, campaign or node that does not exist.

use earlybird_proto::Reason;
use earlybird_proto::v1::{
    GetClusterRequest, ListCampaignsRequest, ListWaitingRoomsRequest, SearchShowsRequest,
};
use prost_types::Timestamp;

use super::catalog::read_performances;
use super::pages::read_all;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::WAITING_ROOMS;
use crate::spelling::suggest;

/// `typed` has the names on the command line, such as `nodes/a`. A name without a collection is a performance or a show.
pub(super) async fn add_suggestion(on: &Node, typed: &[String], mut failure: Failure) -> Failure {
    let (Failure::NotFound(reason, text) | Failure::Refused(reason, text)) = &mut failure else {
        return failure;
    };
    // An id with capitals or spaces is refused for its form, before the node looks for it.
    let is_malformed =
        |name: &String| !name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'/'));
    let collections: &[&str] = match reason {
        Reason::PerformanceNotFound | Reason::ShowNotFound => &["performances", "shows"],
        Reason::CampaignNotFound => &["campaigns"],
        Reason::WaitingRoomNotFound => &["waitingRooms"],
        Reason::NodeNotFound => &["nodes"],
        Reason::InvalidField if typed.iter().any(|name| name.starts_with(WAITING_ROOMS)) => &["waitingRooms"],
        Reason::InvalidField if typed.iter().any(is_malformed) => &["performances", "shows", "campaigns"],
        _ => &[],
    };
    let mut known = Vec::new();
    for collection in collections {
        // Without the list, the error is still correct.
        let ids = read_ids(on, collection).await.unwrap_or_default();
        known.extend(ids.into_iter().map(|id| (*collection, id)));
    }
    let suggestion = typed.iter().find_map(|name| {
        let mut parts = name.split('/');
        let (collection, id) = match (parts.next()?, parts.next()) {
            (collection, Some(id)) => (Some(collection), id),
            (id, None) => (None, id),
        };
        let fits = |known: &str| {
            collection.map_or(["performances", "shows"].contains(&known), |typed| typed == known)
        };
        let ids = known.iter().filter(|(collection, _)| fits(collection)).map(|(_, id)| id.as_str());
        if ids.clone().any(|known| known == id) {
            return None;
        }
        if collection == Some("performances") && known.contains(&("shows", id.to_owned())) {
            return Some(format!("{id} is a show, and `earlybirdctl list {id}` lists its performances"));
        }
        suggest(id, ids)
    });
    if let Some(suggestion) = suggestion {
        *text = format!("{text}; {suggestion}");
    }
    failure
}

async fn read_ids(on: &Node, collection: &str) -> Result<Vec<String>, Failure> {
    let names: Vec<String> = match collection {
        "performances" => read_performances(on).await?.into_iter().map(|found| found.name).collect(),
        // A search without a period omits past shows, and one with a period omits those without a date.
        "shows" => {
            [search_shows(on, None).await?, search_shows(on, Some(Timestamp::default())).await?].concat()
        }
        "campaigns" => {
            let campaigns = read_all(on, ListCampaignsRequest::default()).await?;
            campaigns.into_iter().map(|found| found.name).collect()
        }
        "waitingRooms" => {
            let rooms = read_all(on, ListWaitingRoomsRequest::default()).await?;
            rooms.into_iter().map(|found| found.name).collect()
        }
        _ => {
            let cluster = on.call(GetClusterRequest {}).await?;
            cluster.nodes.into_iter().map(|node| node.name).collect()
        }
    };
    Ok(names.iter().filter_map(|name| Some(name.split_once('/')?.1.to_owned())).collect())
}

async fn search_shows(on: &Node, from_time: Option<Timestamp>) -> Result<Vec<String>, Failure> {
    let shows = read_all(on, SearchShowsRequest { from_time, page_size: 100, ..Default::default() }).await?;
    Ok(shows.into_iter().map(|show| show.name).collect())
}
