//! Finds what two files of one run would both claim. The node plans each file alone, so it would refuse the second one
//! only after the first was applied.

use std::collections::HashMap;
use std::hash::Hash;

use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::planned_resource::Resource;

use super::check::CheckedFile;
use super::request::Origins;
use super::review::Review;
use crate::code_list::folded_key;
use crate::sale_file::Section;

/// The first resource that has claimed each key, with the position of its file.
struct Claims<'f, K>(HashMap<K, (usize, &'f Section)>);

impl<'f, K: Hash + Eq> Claims<'f, K> {
    fn new() -> Self {
        Self(HashMap::new())
    }

    /// Returns the resource of an earlier file that has this key.
    fn claim(&mut self, key: K, file: usize, section: &'f Section) -> Option<&'f Section> {
        let (first_file, first) = *self.0.entry(key).or_insert((file, section));
        (first_file != file).then_some(first)
    }
}

pub(super) fn refuse_collisions(files: &[CheckedFile<'_>], review: &mut Review) {
    if files.len() < 2 {
        return;
    }
    let (mut names, mut slots, mut runs, mut codes) =
        (Claims::new(), Claims::new(), Claims::new(), Claims::new());
    for (index, checked) in files.iter().enumerate() {
        let mut refuse =
            |section: &Section, key: &str, cause: String| section.add_fault(&mut review.faults, key, cause);
        let (file, origins) = (checked.file, Origins::new(checked.file));
        for (name, section) in checked.plan.performances.iter().zip(&file.performances) {
            if let Some(first) = names.claim(name, index, section) {
                refuse(section, "id", format!("{name} is in {} already", first.file_name()));
            }
        }
        for change in &checked.plan.changes {
            let after = change.after.as_ref().and_then(|after| after.resource.as_ref());
            let (Some(after), [section]) = (after, origins.find(&change.origin)) else { continue };
            let (key, new_codes) = match after {
                Resource::Performance(date) => {
                    let slot =
                        date.start_time.and_then(|start| slots.claim((&date.venue, start), index, section));
                    if let Some(first) = slot.filter(|first| first.id != section.id) {
                        let cause = format!("{} in {} has this hall and start", first.id, first.file_name());
                        refuse(section, "start_time", cause);
                    }
                    let families = [file.show.as_ref().map(|show| ("show", &*show.id)), name_run(section)];
                    let claim = |family| runs.claim((family, &date.venue), index, section);
                    let first = families.into_iter().flatten().map(claim).fold(None, Option::or);
                    if let Some(first) =
                        first.filter(|_| change.before.is_none() && !checked.request.keep_omitted_dates)
                    {
                        let cause = format!(
                            "{} has other dates of this show or run. To keep the dates of both files, pass \
                             --keep-omitted-dates",
                            first.file_name()
                        );
                        refuse(section, "venue", cause);
                    }
                    continue;
                }
                Resource::CodeSet(set) => ("codes", &set.codes[..]),
                Resource::Campaign(campaign) => ("promo_code", std::slice::from_ref(&campaign.promo_code)),
                _ => continue,
            };
            for code in new_codes.iter().filter(|code| !code.is_empty()) {
                let first = codes.claim((organiser_of(&section.id), folded_key(code)), index, section);
                if let Some(first) = first.filter(|first| first.id != section.id) {
                    refuse(
                        section,
                        key,
                        format!("{} in {} has the code {code} too", first.id, first.file_name()),
                    );
                }
            }
        }
    }
}

/// The id of the table with `dates` that a date comes from, if its id shows it.
fn name_run(date: &Section) -> Option<(&'static str, &str)> {
    Some(("run", date.id.rsplitn(3, '-').nth(2).filter(|_| date.is_id_derived)?))
}
