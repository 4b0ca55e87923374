//! `earlybirdctl init`: writes a sample hall and a sale file, and with `--live` the settings of a shop, without a node.

mod live;

use std::fs::{self, File};
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};
use serde::Serialize;

pub(super) use self::live::LiveSite;
use crate::failure::Failure;
use crate::output::{Output, Shown};

const SALE_TEMPLATE: &str = include_str!("init/sale.toml");

/// The rows of the sample hall: zone, one letter for each row, and category.
const ROWS: [(&str, &str, &str); 3] =
    [("Stalls", "ABC", "Premium"), ("Stalls", "DEFG", "Standard"), ("Balcony", "HJK", "Standard")];
const SEATS_PER_ROW: u32 = 12;

#[derive(Serialize)]
struct SampleFiles {
    seating_plan: PathBuf,
    sale_file: PathBuf,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    settings: Vec<PathBuf>,
}

impl Shown for SampleFiles {
    fn text(&self) -> String {
        let (plan, sale) = (self.seating_plan.display(), self.sale_file.display());
        if !self.settings.is_empty() {
            let settings: Vec<String> = self.settings.iter().map(|path| path.display().to_string()).collect();
            return format!(
                "Wrote {}, and the samples {plan} and {sale}.\n\n\
                 Edit the lines that are marked with EDIT. The page \"Going live\" of the manual has the further steps:\n  \
                 /usr/share/doc/earlybird/docs/operations/going-live.md",
                settings.join(", ")
            );
        }
        let argument = quote_for_shell(&sale.to_string());
        format!(
            "Wrote {plan} and {sale}.\n\n\
             Start a node, unless one is running:\n  earlybird serve\n\
             In another terminal, put the sample on sale:\n  earlybirdctl apply {argument}\n\
             Then see its sales:\n  earlybirdctl report opening-night"
        )
    }
}

pub(super) fn init(output: Output, folder: Option<&Path>, site: Option<LiveSite<'_>>) -> Result<(), Failure> {
    let folder = folder.unwrap_or(Path::new(""));
    let (names, settings): (Vec<_>, Vec<_>) = site.into_iter().flat_map(LiveSite::write_settings).unzip();
    let files = SampleFiles {
        seating_plan: folder.join("hall.csv"),
        sale_file: folder.join("sale.toml"),
        settings: names.into_iter().map(|name| folder.join(name)).collect(),
    };
    // A live shop gets a seller with a time zone, and its server's own zone is often UTC. A trial has no seller.
    let system_zone = TimeZone::system();
    let zone = site.is_none().then(|| system_zone.iana_name().unwrap_or("UTC"));
    let samples =
        [(&files.seating_plan, list_seats()), (&files.sale_file, fill_template(Timestamp::now(), zone))];
    let contents: Vec<_> = samples.into_iter().chain(files.settings.iter().zip(settings)).collect();
    // All names are checked first, so that a refusal leaves no half of a sample behind.
    if let Some((path, _)) = contents.iter().find(|(path, _)| path.symlink_metadata().is_ok()) {
        return Err(Failure::failed(format!(
            "{} already exists, so nothing was written; name another folder: earlybirdctl init FOLDER",
            path.display()
        )));
    }
    fs::create_dir_all(folder).map_err(|error| {
        Failure::failed(format!("cannot create the folder {}: {error}", folder.display()))
    })?;
    for (path, content) in contents {
        // The operator enters passwords into the settings.
        let mode = if files.settings.contains(path) { 0o600 } else { 0o666 };
        let created = File::options().write(true).create_new(true).mode(mode).open(path);
        created
            .and_then(|mut file| file.write_all(content.as_bytes()))
            .map_err(|error| Failure::failed(format!("cannot write {}: {error}", path.display())))?;
    }
    output.print(&files)
}

fn list_seats() -> String {
    let mut list = "zone,row,seat,category\n".to_owned();
    for (zone, rows, category) in ROWS {
        for row in rows.chars() {
            list.extend((1..=SEATS_PER_ROW).map(|seat| format!("{zone},{row},{seat},{category}\n")));
        }
    }
    list
}

/// The sale opens a day before `now`, so it is open even on a node whose clock is behind.
/// Without a `zone`, the hall gets the seller's.
fn fill_template(now: Timestamp, zone: Option<&str>) -> String {
    let today = now.to_zoned_datetime(TimeZone::UTC).date();
    let zone_line = zone
        .map_or_else(|| "# time_zone = \"Europe/Berlin\"".to_owned(), |zone| format!("time_zone = {zone:?}"));
    SALE_TEMPLATE
        .replace("@TIME_ZONE@", &zone_line)
        .replace("@OPEN_DAY@", &today.saturating_sub(1.day()).to_string())
        .replace("@START_DAY@", &today.saturating_add(90.days()).to_string())
}

/// A path as one argument that can be pasted into a POSIX shell.
fn quote_for_shell(path: &str) -> String {
    let path = if path.starts_with('-') { format!("./{path}") } else { path.to_owned() };
    if path.chars().all(|character| character.is_alphanumeric() || "/._-".contains(character)) {
        return path;
    }
    format!("'{}'", path.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sample_dates_follow_the_clock() {
        let sale = fill_template("2040-01-01T00:00:00Z".parse().unwrap(), None);
        assert!(sale.contains("open_time = 2039-12-31 00:00"), "{sale}");
        assert!(sale.contains("start_time = 2040-03-31 19:30"), "{sale}");
    }

    #[test]
    fn printed_path_is_one_shell_argument() {
        for (path, argument) in
            [("a/sale.toml", "a/sale.toml"), ("-a/b", "./-a/b"), ("Ann's $hall/b", r"'Ann'\''s $hall/b'")]
        {
            assert_eq!(quote_for_shell(path), argument);
        }
    }
}
