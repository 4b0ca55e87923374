//! A manager's desk for the tests of `earlybirdctl apply`: a node, and a folder with the manual's example.

use std::path::{Path, PathBuf};
use std::process::Output;

use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use serde_json::Value;

use super::ctl::{run, told};
use crate::support::Server;

const PAGE: &str = include_str!("../../../../docs/operations/sale-files.md");
pub(super) const CLUB: &str = include_str!("../../../../venues/club.json");
const REFUNDS: &str = include_str!("../../../../venues/refunds-korea.json");

pub(super) const CREATED: &str = "Applied; created 1 venue, 3 performances, 1 show.";
pub(super) const UNCHANGED: &str = "Nothing to change; unchanged: 1 venue, 3 performances, 1 show.";

/// Keeps the example on sale, whenever the test runs.
pub(super) const FAR_DATES: [(&str, &str); 4] = [
    ("2027-05-01", "2099-05-01"),
    ("2027-05-02", "2099-05-02"),
    ("2027-05-02", "2099-05-02"),
    ("2027-04-01", "2020-04-01"),
];

pub(super) struct Office {
    pub(super) server: Server,
    pub(super) folder: tempfile::TempDir,
}

impl Office {
    pub(super) async fn open() -> Self {
        let office = Self { server: Server::start().await, folder: tempfile::tempdir().expect("a folder") };
        office.write("club.json", CLUB);
        office.write("refunds-korea.json", REFUNDS);
        office
    }

    pub(super) fn endpoint(&self) -> String {
        format!("http://{}", self.server.grpc())
    }

    pub(super) fn write(&self, name: impl AsRef<Path>, text: &str) -> PathBuf {
        let path = self.folder.path().join(name);
        std::fs::write(&path, text).expect("the file is written");
        path
    }

    /// Writes the manual's example with these replacements, and returns its path.
    pub(super) fn write_example(&self, name: &str, edits: &[(&str, &str)]) -> String {
        let mut text = example().to_owned();
        for (from, to) in edits {
            assert!(text.contains(from), "{from}");
            text = text.replacen(from, to, 1);
        }
        self.write(name, &text).display().to_string()
    }

    pub(super) async fn run(&self, line: &str) -> Output {
        run(&self.endpoint(), &Vec::from_iter(line.split(' '))).await
    }

    /// Returns the exit code and the error stream.
    pub(super) async fn attempt(&self, line: &str) -> (i32, String) {
        let output = self.run(line).await;
        (output.status.code().expect("it ends"), String::from_utf8(output.stderr).expect("text"))
    }

    /// Applies the manual's example with these replacements.
    pub(super) async fn apply(&self, edits: &[(&str, &str)], flags: &str) -> (i32, String) {
        self.attempt(&format!("apply {} {flags}", self.write_example("sale.toml", edits))).await
    }

    pub(super) async fn succeed(&self, edits: &[(&str, &str)], flags: &str, summary: &str) -> String {
        let (code, said) = self.apply(edits, flags).await;
        assert_eq!((code, said.lines().last()), (0, Some(summary)), "{said}");
        said
    }

    /// Both a dry run and a real run list each cause on the line of the example that has its marker.
    pub(super) async fn refuse(&self, edits: &[(&str, &str)], code: i32, causes: &[(&str, &str)]) {
        for flag in ["--dry-run", "--yes"] {
            let (ended, said) = self.apply(edits, flag).await;
            assert_eq!(ended, code, "{said}");
            for (marker, cause) in causes {
                let line = example().lines().position(|line| line.contains(marker)).expect("a line") + 1;
                let place = format!("sale.toml:{line}: ");
                assert!(
                    said.lines().any(|told| told.contains(&place) && told.contains(cause)),
                    "{cause}: {said}"
                );
            }
            assert!(said.contains(&format!("\n{} error", causes.len())), "{said}");
        }
    }

    pub(super) async fn command(&self, line: &str) -> Value {
        told(&self.endpoint(), &Vec::from_iter(line.split(' '))).await
    }

    /// The output of a dry run: each row of the table with its cells joined by `|`, and the lines below it.
    pub(super) async fn read_table(&self, edits: &[(&str, &str)]) -> Vec<String> {
        let output = self.run(&format!("apply {} --dry-run", self.write_example("sale.toml", edits))).await;
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let text = String::from_utf8(output.stdout).expect("text");
        let rows = text.lines().filter(|line| !line.starts_with(['┌', '╞', '└'])).skip(1);
        rows.map(|row| row.trim_matches('│').split('┆').map(str::trim).collect::<Vec<_>>().join("|"))
            .collect()
    }

    pub(super) async fn performance(&self, id: &str) -> v1::Performance {
        let get = v1::GetPerformanceRequest { name: format!("performances/{id}") };
        CatalogClient::new(self.server.channel()).get_performance(get).await.expect("it exists").into_inner()
    }

    pub(super) async fn list_venues(&self) -> Vec<v1::Venue> {
        let page =
            CatalogClient::new(self.server.channel()).list_venues(v1::ListVenuesRequest::default()).await;
        page.expect("a page").into_inner().venues
    }

    pub(super) async fn count_dates(&self) -> usize {
        self.command("list --all").await.as_array().expect("rows").len()
    }
}

fn example() -> &'static str {
    PAGE.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("an example")
}
