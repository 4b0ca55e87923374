//! The keys of a venue that say how its seat list is read. They are the flags of `check-plan`.

use earlybird_tables::ListOptions;

use super::faults::Faults;
use super::tree::{Content, Tree};

/// Wrong values are reported, and left out.
pub(super) fn read_list_options(venue: &Tree, faults: &mut Faults) -> ListOptions {
    let mut options = ListOptions::default();
    for (key, value) in venue.entries() {
        let needed = match (key.as_str(), &value.content) {
            (_, Content::Reported) => continue,
            ("columns", Content::Table(fields))
                if fields.iter().all(|(_, heading)| heading.text().is_some()) =>
            {
                let choices =
                    fields.iter().filter_map(|(field, heading)| Some(format!("{field}={}", heading.text()?)));
                options.columns = choices.collect();
                continue;
            }
            ("sheet", Content::Text(name)) => {
                options.sheet = Some(name.clone()).filter(|name| !name.is_empty());
                continue;
            }
            ("header_line", Content::Integer(line @ 1..=0xffff_ffff)) => {
                options.header_line = Some(line.unsigned_abs());
                continue;
            }
            ("columns", _) => "a heading for each field is needed, such as columns = { seat = \"Chair\" }",
            ("sheet", _) => "the name of a sheet is needed, such as sheet = \"Stalls\"",
            ("header_line", _) => "a line number is needed, such as header_line = 3",
            _ => continue,
        };
        faults.add(&value.origin, needed);
    }
    options
}
