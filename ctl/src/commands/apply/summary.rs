//! The last line of `apply`: how many resources it creates, updates and leaves alone.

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

/// Counts by the index in [`COLLECTIONS`].
#[derive(Default)]
pub(super) struct Summary {
    created: [usize; COLLECTIONS.len()],
    updated: [usize; COLLECTIONS.len()],
    unchanged: [usize; COLLECTIONS.len()],
}

impl Summary {
    /// Counts the resource with a name such as `shows/carmen`.
    pub(super) fn count(&mut self, name: &str, exists: bool, has_changes: bool) {
        let counts = match (exists, has_changes) {
            (_, false) => &mut self.unchanged,
            (true, true) => &mut self.updated,
            (false, true) => &mut self.created,
        };
        for (count, (collection, _)) in counts.iter_mut().zip(COLLECTIONS) {
            *count += usize::from(name.starts_with(collection));
        }
    }

    pub(super) fn describe(&self, is_dry_run: bool) -> String {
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
