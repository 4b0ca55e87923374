//! The last line of `apply`: how many resources it creates, updates and leaves alone.

use super::check::CheckedFile;
use super::request::Origins;

/// The collections of the API, in the order in which they are changed, each with the noun for one resource.
const COLLECTIONS: [(&str, &str); 7] = [
    ("venues", "venue"),
    ("waitingRooms", "waiting room"),
    ("performances", "performance"),
    ("shows", "show"),
    ("accessCodeSets", "code set"),
    ("campaigns", "campaign"),
    ("ballots", "ballot"),
];

/// The position in [`COLLECTIONS`] of a name such as `shows/carmen`.
pub(super) fn rank_collection(name: &str) -> Option<usize> {
    COLLECTIONS.iter().position(|(collection, _)| name.starts_with(collection))
}

pub(super) fn summarise(checked: &CheckedFile<'_>, is_dry_run: bool) -> String {
    let file = checked.file;
    let unchanged = [
        1,
        file.waiting_rooms.len(),
        file.performances.len(),
        file.show.iter().len(),
        file.code_sets.len(),
        file.campaigns.len(),
        file.ballots.len(),
    ];
    let (mut summary, origins) = (Summary { unchanged, ..Summary::default() }, Origins::new(file));
    for change in &checked.plan.changes {
        let Some(rank) = rank_collection(&change.name) else { continue };
        let counts = if change.before.is_none() { &mut summary.created } else { &mut summary.updated };
        counts[rank] += 1;
        // The node also changes resources that are not in the file, such as dates that follow a new time zone.
        let is_of_file =
            !origins.find(&change.origin).is_empty() && (rank == 0) == (change.origin == "venue");
        summary.unchanged[rank] = summary.unchanged[rank].saturating_sub(usize::from(is_of_file));
    }
    summary.describe(is_dry_run)
}

/// Counts by the index in [`COLLECTIONS`].
#[derive(Default)]
struct Summary {
    created: [usize; COLLECTIONS.len()],
    updated: [usize; COLLECTIONS.len()],
    unchanged: [usize; COLLECTIONS.len()],
}

impl Summary {
    fn describe(&self, is_dry_run: bool) -> String {
        let (title, verbs) = if is_dry_run {
            ("Dry run", ["would create", "would update", "unchanged:"])
        } else {
            ("Applied", ["created", "updated", "unchanged:"])
        };
        let parts =
            verbs.iter().zip([self.created, self.updated, self.unchanged]).filter_map(|(verb, counts)| {
                let counted = counts.iter().zip(COLLECTIONS).filter(|(count, _)| **count > 0).map(
                    |(count, (_, noun))| format!("{count} {noun}{}", if *count == 1 { "" } else { "s" }),
                );
                let counted: Vec<String> = counted.collect();
                (!counted.is_empty()).then(|| format!("{verb} {}", counted.join(", ")))
            });
        let has_changes = self.created.iter().chain(&self.updated).any(|count| *count > 0);
        let title = if has_changes { title } else { "Nothing to change" };
        format!("{title}; {}.", parts.collect::<Vec<_>>().join("; "))
    }
}
