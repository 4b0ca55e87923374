//! The venue's Markdown files: terms, privacy notice and descriptions of events. They are read on use, so an edit needs no restart.

use std::path::{Path, PathBuf};

use earlybird_text::file::read_text_file;
use pulldown_cmark::{Event, Options, Parser, html};
use tonic::Status;

use crate::cookies::hash;
use crate::node::Outcome;

pub(crate) const FILE_BYTES_MAX: u64 = 1 << 20;

pub(crate) enum Document<'s> {
    File(PathBuf),
    /// The terms of the seller's profile.
    Stored(&'s str),
}

/// The names under which a language's version is looked for: `terms.pt-BR.md` in its usual spellings, `terms.pt.md`, and `terms.md`.
fn list_file_names(name: &str, language: &str) -> Vec<String> {
    let (main, rest) = language.split_once('-').unwrap_or((language, ""));
    let mut tags = Vec::new();
    if !rest.is_empty() {
        let spell = |part: &str| {
            if part.len() == 4 { part[..1].to_uppercase() + &part[1..] } else { part.to_uppercase() }
        };
        let usual = format!("{main}-{}", Vec::from_iter(rest.split('-').map(spell)).join("-"));
        tags = vec![language.to_owned(), usual.replace('-', "_"), usual];
    }
    tags.iter()
        .map(String::as_str)
        .chain([main])
        .map(|tag| format!("{name}.{tag}.md"))
        .chain([format!("{name}.md")])
        .collect()
}

pub(crate) fn find_document(folder: Option<&Path>, name: &str, language: &str) -> Option<Document<'static>> {
    let folder = folder?;
    list_file_names(name, language)
        .into_iter()
        .map(|file| folder.join(file))
        .find(|path| path.is_file())
        .map(Document::File)
}

fn read_document(document: &Document<'_>) -> Outcome<String> {
    match document {
        Document::File(path) => read_text_file(path, FILE_BYTES_MAX).map_err(|error| {
            Status::failed_precondition(format!("cannot read {}: {error}", path.display())).into()
        }),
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
