//! The venue's Markdown files: terms, privacy notice and descriptions of events. They are read on use, so an edit needs no restart.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use earlybird_text::file::read_text_file;
use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd, html};
use tonic::Status;
use url::{ParseError, Url};

use crate::cookies::hash;
use crate::node::Outcome;

pub(crate) const FILE_BYTES_MAX: u64 = 1 << 20;
const LINK_SCHEMES: [&str; 4] = ["https", "http", "mailto", "tel"];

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
        .find(|path| may_exist(path))
        .map(Document::File)
}

/// A file that cannot be examined counts, and so does a broken link. Its read then fails, which stops the checkout.
fn may_exist(path: &Path) -> bool {
    match path.symlink_metadata() {
        Ok(metadata) => !metadata.is_dir(),
        Err(error) => !matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory),
    }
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

/// HTML in the file stays text. A link or a picture with a scheme outside [`LINK_SCHEMES`] leaves only its text.
pub(crate) fn render_document(document: &Document<'_>) -> Outcome<minijinja::Value> {
    let (text, mut are_open_links_kept) = (read_document(document)?, Vec::new());
    let events = Parser::new_ext(&text, Options::ENABLE_TABLES).filter_map(|event| match event {
        Event::Html(markup) | Event::InlineHtml(markup) => Some(Event::Text(markup)),
        Event::Start(Tag::Link { ref dest_url, .. } | Tag::Image { ref dest_url, .. }) => {
            let is_kept = is_safe_link(dest_url);
            are_open_links_kept.push(is_kept);
            is_kept.then_some(event)
        }
        Event::End(TagEnd::Link | TagEnd::Image) => are_open_links_kept.pop()?.then_some(event),
        other => Some(other),
    });
    let mut page = String::new();
    html::push_html(&mut page, events);
    Ok(minijinja::Value::from_safe_string(page))
}

/// The parser finds the scheme as a browser does. A link without one leads to the shop itself, or to the web.
fn is_safe_link(address: &str) -> bool {
    match Url::parse(address) {
        Ok(url) => LINK_SCHEMES.contains(&url.scheme()),
        Err(error) => error == ParseError::RelativeUrlWithoutBase,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render(text: &str) -> String {
        render_document(&Document::Stored(text)).unwrap().to_string()
    }

    #[test]
    fn only_web_mail_and_phone_links_are_kept() {
        for address in
            ["https://a.example/", "HTTP://a.example", "mailto:a@b.example", "tel:+8221", "/privacy", "#a"]
        {
            assert_eq!(render(&format!("[x]({address})")), format!("<p><a href=\"{address}\">x</a></p>\n"));
        }
        for text in [
            "[x](javascript:alert(1))",
            "[x](< JaVa&#9;Script:alert(1)>)",
            "[x](data:text/html,a)",
            "![x](file:///a.png)",
            "[x]\n\n[x]: vbscript:a",
        ] {
            assert_eq!(render(text), "<p>x</p>\n", "{text}");
        }
        assert_eq!(render("<javascript:a>"), "<p>javascript:a</p>\n");
        assert_eq!(render("[![x](data:a)](/a)"), "<p><a href=\"/a\">x</a></p>\n");
    }

    #[test]
    fn broken_link_to_the_terms_is_a_failure_and_not_their_absence() {
        let folder = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("unmounted/terms.md", folder.path().join("terms.md")).unwrap();
        assert!(read_version(&find_document(Some(folder.path()), "terms", "en").unwrap()).is_err());
    }
}
