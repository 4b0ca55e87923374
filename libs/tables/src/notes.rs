//! Collects what a user must know about a list that was read. All cases of one kind make one line.

/// Cases that one line lists.
const LISTED_MAX: usize = 100;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notes(Vec<NoteKind>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct NoteKind {
    description: &'static str,
    count: usize,
    listed: Vec<String>,
}

impl Notes {
    /// Adds a case, such as `line 7`, to the line that starts with `description`.
    pub fn add(&mut self, description: &'static str, case: impl FnOnce() -> String) {
        let index = self.0.iter().position(|kind| kind.description == description).unwrap_or_else(|| {
            self.0.push(NoteKind { description, count: 0, listed: Vec::new() });
            self.0.len() - 1
        });
        let kind = &mut self.0[index];
        kind.count += 1;
        if kind.listed.len() < LISTED_MAX {
            kind.listed.push(case());
        }
    }

    /// One line for each kind, in the order of their first cases.
    #[must_use]
    pub fn into_lines(self) -> Vec<String> {
        let write_line = |NoteKind { description, count, listed }: NoteKind| {
            let unlisted = count - listed.len();
            let more = if unlisted > 0 { format!(", and {unlisted} more") } else { String::new() };
            format!("{description} ({count}): {}{more}", listed.join(", "))
        };
        self.0.into_iter().map(write_line).collect()
    }
}
