//! How a report shows amounts.

use earlybird_tables::{escape_controls, quote_csv_text};
use earlybird_text::money::format_amount;

/// How tables and CSV show amounts. JSON always has minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Units {
    #[default]
    Major,
    Minor,
}

impl Units {
    pub(super) fn write_amount(self, amount_minor: i64, currency: &str) -> String {
        match self {
            Self::Major => format_amount(amount_minor, currency),
            Self::Minor => amount_minor.to_string(),
        }
    }

    /// The first two cells of a row are names.
    pub(super) fn write_csv(self, headings: &str, rows: impl Iterator<Item = Vec<String>>) -> String {
        // Excel needs the byte order mark to read UTF-8. Minor units are for programs, which need the exact names.
        let is_for_people = self == Self::Major;
        let mut text = format!("{}{headings}\n", if is_for_people { "\u{feff}" } else { "" });
        for mut cells in rows {
            for name in &mut cells[..2] {
                *name =
                    if is_for_people { quote_csv_text(&escape_controls(name)) } else { quote_csv_text(name) };
            }
            text += &cells.join(",");
            text += "\n";
        }
        text
    }
}
