//! The show of a file. The performances of the file are dates of it, beside those that it has.

use std::collections::BTreeSet;

use earlybird_proto::names::of_show;
use earlybird_proto::v1::{
    CreateShowRequest, GetShowRequest, Show, ShowDate, UpdateShowRequest, UploadPictureRequest,
    ValidateShowRequest,
};

use super::performance::WantedPerformance;
use super::steps::{Review, Wanted, late_refusal, mask, request_id};
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{FieldChange, Section};

/// In a file, this field names a picture beside it.
const POSTER: &str = "poster";

pub(super) type WantedShow<'f> = Wanted<'f, Show>;

pub(super) async fn compare_show<'f>(
    on: &Node,
    section: &'f Section,
    performances: &[WantedPerformance<'_>],
    review: &mut Review,
) -> Result<WantedShow<'f>, Failure> {
    let name = of_show(&section.id);
    let request = GetShowRequest { name: name.clone() };
    let present = review.take_found(section, on.call(request).await)?;
    let (exists, before) = (present.is_some(), present.unwrap_or_default());
    let mut wanted = section.change(&before)?;
    if let Some(file) = section.read_picture(POSTER) {
        wanted.poster = name_poster(on, file)
            .await
            .map_err(|cause| section.add_fault(&mut review.faults, POSTER, format!("poster: {cause}")))
            .unwrap_or_default();
    }
    add_dates(&mut wanted, performances.iter().map(|performance| performance.name.clone()));
    let without_dates = |show: &Show| Show { dates: Vec::new(), ..show.clone() };
    let mut changes = section.compare(&without_dates(&before), &without_dates(&wanted))?;
    changes.extend(compare_dates(&before, &wanted));
    if review.can_validate && (!exists || !changes.is_empty()) {
        let planned = performances.iter().filter(|performance| !performance.exists);
        let request = ValidateShowRequest {
            show: Some(Show { name: name.clone(), poster: String::new(), ..wanted.clone() }),
            is_new: !exists,
            planned_performances: planned.map(|performance| performance.name.clone()).collect(),
        };
        review.take_verdict(section, on.call(request).await.map(drop))?;
    }
    Ok(Wanted { section, name, exists, wanted, changes })
}

/// The name that the node will give to the file.
async fn name_poster(on: &Node, file: Result<Vec<u8>, String>) -> Result<String, Failure> {
    let request = UploadPictureRequest { content: file.map_err(Failure::usage)? };
    Ok(on.catalog().validate_picture(on.patient(request)).await?.into_inner().name)
}

fn add_dates(show: &mut Show, performances: impl Iterator<Item = String>) {
    let mut known: BTreeSet<String> = show.dates.iter().map(|date| date.performance.clone()).collect();
    for performance in performances {
        if known.insert(performance.clone()) {
            show.dates.push(ShowDate { performance, ..Default::default() });
        }
    }
}

/// Which performances a show gets, and which it has no more. What else a date tells is not the file's to say.
fn compare_dates(before: &Show, after: &Show) -> Vec<FieldChange> {
    let names = |show: &Show| -> BTreeSet<String> {
        show.dates.iter().map(|date| date.performance.clone()).collect()
    };
    let (before, after) = (names(before), names(after));
    let name_if = |names: &BTreeSet<String>, name: &String| names.get(name).cloned().unwrap_or_default();
    let changed = before.symmetric_difference(&after).map(|name| FieldChange {
        field: format!("dates {name}"),
        before: name_if(&before, name),
        after: name_if(&after, name),
    });
    changed.collect()
}

pub(super) async fn put_show(on: &Node, show: WantedShow<'_>) -> Result<(), Failure> {
    let Wanted { section, exists, wanted, changes, .. } = show;
    if changes.is_empty() {
        return Ok(());
    }
    if changes.iter().any(|change| change.field == POSTER)
        && let Some(file) = section.read_picture(POSTER)
    {
        on.call_patiently(UploadPictureRequest { content: file.map_err(Failure::usage)? }).await?;
    }
    let put = if exists {
        // It has the etag that was read, as a performance has.
        let request = UpdateShowRequest {
            show: Some(wanted),
            update_mask: Some(mask(&changes)),
            request_id: request_id(),
        };
        on.call(request).await
    } else {
        let request =
            CreateShowRequest { show_id: section.id.clone(), show: Some(wanted), request_id: request_id() };
        on.call(request).await
    };
    put.map(drop).map_err(|status| late_refusal(section, status))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn show(dates: &[&str]) -> Show {
        let mut show = Show::default();
        add_dates(&mut show, dates.iter().map(|name| (*name).to_owned()));
        show
    }

    #[test]
    fn performances_are_added_once() {
        let mut carmen = show(&["performances/a", "performances/b"]);
        carmen.dates[1].free_seats = 7;
        let before = carmen.clone();
        add_dates(&mut carmen, ["performances/b", "performances/c"].map(str::to_owned).into_iter());
        assert_eq!((&carmen.dates[..2], carmen.dates.len()), (&before.dates[..], 3));
    }

    #[test]
    fn dates_are_told_by_their_performances() {
        let told = |before: &[&str], after: &[&str]| -> Vec<[String; 3]> {
            let changes = compare_dates(&show(before), &show(after)).into_iter();
            changes.map(|FieldChange { field, before, after }| [field, before, after]).collect()
        };
        assert_eq!(told(&["a", "b"], &["b", "a"]), [[""; 3]; 0]);
        assert_eq!(told(&["a", "b"], &["b", "c"]), [["dates a", "a", ""], ["dates c", "", "c"]]);
    }
}
