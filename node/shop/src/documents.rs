//! The venue's Markdown files: terms, privacy notice and descriptions of events. They are read on use, so an edit needs no restart.

use std::path::{Path, PathBuf};

use earlybird_text::file::read_text_file;
use pulldown_cmark::{Event, Options, Parser, html};

use crate::cookies::hash;
use crate::node::{Outcome, ShopError};

const FILE_BYTES_MAX: u64 = 1 << 20;

/// `terms.ko.md`, or else `terms.md`.
pub(crate) fn find_document(folder: Option<&Path>, name: &str, language: &str) -> Option<PathBuf> {
    let folder = folder?;
    [format!("{name}.{language}.md"), format!("{name}.md")]
        .into_iter()
        .map(|file| folder.join(file))
        .find(|path| path.is_file())
}

fn read_document(path: &Path) -> Outcome<String> {
    read_text_file(path, FILE_BYTES_MAX)
        .map_err(|error| ShopError::internal(format!("cannot read {}: {error}", path.display())))
}

/// The file's name, and the start of the SHA-256 of its text.
pub(crate) fn read_version(path: &Path) -> Outcome<String> {
    let digest = hash(&read_document(path)?.replace("\r\n", "\n"));
    Ok(format!("{} {}", path.file_name().unwrap_or_default().display(), &digest[..16]))
}

/// HTML in the file stays text.
pub(crate) fn render_document(path: &Path) -> Outcome<minijinja::Value> {
    let text = read_document(path)?;
    let events = Parser::new_ext(&text, Options::ENABLE_TABLES).map(|event| match event {
        Event::Html(markup) | Event::InlineHtml(markup) => Event::Text(markup),
        other => other,
    });
    let mut page = String::new();
    html::push_html(&mut page, events);
    Ok(minijinja::Value::from_safe_string(page))
}
