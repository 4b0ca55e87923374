//! The venue's Markdown files: terms, privacy notice and descriptions of events. They are read on use, so an edit needs no restart.

use std::path::{Path, PathBuf};

use earlybird_text::file::read_text_file;
use pulldown_cmark::{Event, Options, Parser, html};

use crate::cookies::hash;
use crate::node::{Outcome, ShopError};

const FILE_BYTES_MAX: u64 = 1 << 20;

pub(crate) enum Document<'s> {
    File(PathBuf),
    /// The terms of the seller's profile.
    Stored(&'s str),
}

/// `terms.ko.md`, or else `terms.md`.
pub(crate) fn find_document(folder: Option<&Path>, name: &str, language: &str) -> Option<Document<'static>> {
    let folder = folder?;
    [format!("{name}.{language}.md"), format!("{name}.md")]
        .into_iter()
        .map(|file| folder.join(file))
        .find(|path| path.is_file())
        .map(Document::File)
}

fn read_document(document: &Document<'_>) -> Outcome<String> {
    match document {
        Document::File(path) => read_text_file(path, FILE_BYTES_MAX)
            .map_err(|error| ShopError::internal(format!("cannot read {}: {error}", path.display()))),
        Document::Stored(text) => Ok((*text).to_owned()),
    }
}

/// The file's name, and the start of the SHA-256 of its text.
pub(crate) fn read_version(document: &Document<'_>) -> Outcome<String> {
    let digest = hash(&read_document(document)?.replace("\r\n", "\n"));
    let name = match document {
        Document::File(path) => path.file_name().unwrap_or_default(),
        Document::Stored(_) => "profile".as_ref(),
    };
    Ok(format!("{} {}", name.display(), &digest[..16]))
}

/// Paragraphs and line breaks. Every other character stays text.
pub(crate) fn render_plain_text(text: &str) -> minijinja::Value {
    let (lines, mut page) = (Vec::from_iter(text.lines().map(str::trim)), String::new());
    for paragraph in lines.split(|line| line.is_empty()).filter(|lines| !lines.is_empty()) {
        page.push_str("<p>");
        html::push_html(
            &mut page,
            paragraph.iter().flat_map(|&line| [Event::HardBreak, Event::Text(line.into())]).skip(1),
        );
        page.push_str("</p>");
    }
    minijinja::Value::from_safe_string(page)
}

/// HTML in the file stays text.
pub(crate) fn render_document(document: &Document<'_>) -> Outcome<minijinja::Value> {
    let text = read_document(document)?;
    let events = Parser::new_ext(&text, Options::ENABLE_TABLES).map(|event| match event {
        Event::Html(markup) | Event::InlineHtml(markup) => Event::Text(markup),
        other => other,
    });
    let mut page = String::new();
    html::push_html(&mut page, events);
    Ok(minijinja::Value::from_safe_string(page))
}
