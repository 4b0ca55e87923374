//! Finds the venue's files that cannot be read or are never used. The shop starts with them, because most of its pages work.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use earlybird_templates::fill_in;
use earlybird_text::file::read_text_file;
use minijinja::context;

use crate::documents::{Document, FILE_BYTES_MAX, find_document};
use crate::settings::Settings;
use crate::shop::Shop;
use crate::template_check::find_template_faults;
use crate::texts::BUILT_IN_TEXTS;

const DOCUMENTS: [&str; 2] = ["terms", "privacy"];

/// Each line names a file and a cause.
#[derive(Default, Debug)]
pub struct FileFindings {
    /// A page fails with these, or lacks a part.
    pub faults: Vec<String>,
    /// These have no effect, or not the intended one.
    pub warnings: Vec<String>,
}

pub(crate) fn check_files(shop: &Shop) -> FileFindings {
    let mut findings = FileFindings::default();
    findings.check_keys(&shop.settings);
    findings.check_languages(shop);
    let Some(folder) = &shop.settings.files_dir else { return findings };
    findings.check_templates(shop);
    let mut language_files = BTreeMap::new();
    for (name, path) in findings.list_folder(folder) {
        let lower = name.to_lowercase();
        if let Some(document) = DOCUMENTS.iter().find(|document| lower.starts_with(*document)) {
            findings.check_document(shop, folder, document, &path);
        } else if name.ends_with(".toml") {
            if let Some(other) = language_files.insert(lower.replace('_', "-"), name) {
                findings.warn(&path, &format!("{other} has the same language, and only one of them is used"));
            }
        } else if lower.contains(".toml") {
            findings.warn(&path, "not used; the texts of a language need a name such as de.toml");
        } else if lower.contains(".htm") && BUILT_IN_TEXTS.layouts.iter().all(|(layout, _)| *layout != name) {
            findings.warn(&path, "not used; no built-in template has this name");
        } else if ["events", "public"].contains(&&*lower) && !folder.join(&lower).is_dir() {
            findings.warn(&path, &format!("not used; it must be a folder named {lower}"));
        } else if path.is_dir() && !["events", "public"].contains(&&*name) {
            findings.warn(&path, "not used; the shop reads only the folders events and public");
        } else if [".css", ".js", ".png", ".jpg", ".svg"].iter().any(|end| lower.ends_with(end)) {
            findings.warn(&path, "not used; move it into public/");
        } else if lower.ends_with(".md") && lower != "readme.md" {
            findings.warn(&path, "not used; the shop reads terms.md, privacy.md and the files in events/");
        }
    }
    let events = folder.join("events");
    for (name, path) in if events.is_dir() { findings.list_folder(&events) } else { BTreeMap::new() } {
        match name
            .split('.')
            .next()
            .filter(|id| id.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-')))
        {
            Some(id) => findings.check_document(shop, &events, id, &path),
            None => findings
                .warn(&path, "not used; name it by the id of a show or a performance, such as carmen.md"),
        }
    }
    findings
}

impl FileFindings {
    fn warn(&mut self, path: &Path, cause: &str) {
        self.warnings.push(format!("{}: {cause}", path.display()));
    }

    /// By name, without hidden files.
    fn list_folder(&mut self, folder: &Path) -> BTreeMap<String, PathBuf> {
        let entries = std::fs::read_dir(folder)
            .map_err(|error| self.faults.push(format!("{}: {error}", folder.display())));
        let named = entries
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| (entry.file_name().to_string_lossy().into_owned(), entry.path()));
        named.filter(|(name, _)| !name.starts_with('.')).collect()
    }

    fn check_document(&mut self, shop: &Shop, folder: &Path, name: &str, path: &Path) {
        let tags = Vec::from_iter(shop.texts.languages().map(|language| language.tag));
        let is_found = |tag: &String| matches!(find_document(Some(folder), name, tag), Some(Document::File(found)) if found == path);
        if !tags.iter().any(is_found) && path != folder.join(format!("{name}.md")) {
            return self.warn(
                path,
                &format!(
                    "not used; the shop reads {name}.md, and {name}.LANGUAGE.md for {}",
                    tags.join(", ")
                ),
            );
        }
        match read_text_file(path, FILE_BYTES_MAX) {
            Err(error) => self.faults.push(format!("{}: {error}", path.display())),
            Ok(text) if text.trim().is_empty() => self.warn(path, "the file is empty"),
            Ok(text) if text.contains('\0') => {
                self.warn(path, "the file is not plain text; save it as UTF-8")
            }
            Ok(text) if text.starts_with("{\\rtf") => {
                self.warn(path, "the file is rich text; save it as plain text")
            }
            Ok(_) => {}
        }
    }

    fn check_keys(&mut self, settings: &Settings) {
        if let Some(path) = settings.token_file.as_ref().filter(|_| settings.token.is_empty()) {
            self.warn(path, "the token_file is empty, so the shop calls the node without a key");
        }
        if !settings.stripe_key.is_empty() && !settings.toss_client_key.is_empty() {
            self.warnings.push("toss_client_key: not used, because stripe_key is set".to_owned());
        }
    }

    fn check_templates(&mut self, shop: &Shop) {
        for language in shop.texts.languages() {
            for (name, cause) in find_template_faults(&language.templates) {
                let file =
                    if name.ends_with(".html") { String::new() } else { format!("{}.toml: ", language.tag) };
                self.faults.push(format!("{file}{name}: {cause}"));
            }
        }
        self.faults.sort();
        self.faults.dedup();
    }

    fn check_languages(&mut self, shop: &Shop) {
        let wanted = shop.settings.language.to_lowercase();
        if shop.texts.choose(&[&wanted]).tag.split('-').next() != wanted.split(['-', '_']).next() {
            self.warnings
                .push(format!("language: files_dir has no texts for {wanted:?}, so pages are in English"));
        }
        for language in shop.texts.languages() {
            let tag = &language.tag;
            if fill_in(&language.templates, "words.language_name", context! {}).is_ok_and(|name| name == *tag)
            {
                self.warnings
                    .push(format!("{tag}.toml: [words] has no language_name, so it is offered as {tag:?}"));
            }
            let is_text = |name: &str| !name.ends_with(".html") && !name.starts_with("formats.");
            for (name, text) in language.templates.templates().filter(|(name, _)| is_text(name)) {
                let mut unknown = text.undeclared_variables(false);
                for built_in in shop.built_in_texts.languages() {
                    let known = built_in
                        .templates
                        .get_template(name)
                        .map(|text| text.undeclared_variables(false))
                        .unwrap_or_default();
                    unknown.retain(|variable| {
                        !known.contains(variable)
                            && built_in.templates.globals().all(|(global, _)| global != variable)
                    });
                }
                self.warnings.extend(unknown.iter().min().map(|variable| {
                    format!("{tag}.toml: {name} has the variable {variable}, which the built-in text lacks")
                }));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::form::Form;
    use crate::settings::Simulator;
    use crate::visit::Visit;

    fn open(files: &[(&str, &[u8])]) -> (Shop, tempfile::TempDir) {
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join("events")).unwrap();
        files.iter().for_each(|(name, content)| std::fs::write(folder.path().join(name), content).unwrap());
        (
            Shop::new(
                Settings { files_dir: Some(folder.path().into()), ..Settings::default() },
                Some(Simulator::Toss),
            )
            .unwrap(),
            folder,
        )
    }

    #[tokio::test]
    async fn file_that_cannot_work_is_named_with_its_cause() {
        for (name, content, cause, is_fault) in [
            ("terms.md", &b"caf\xe9"[..], "save the file as UTF-8", true),
            ("events/carmen.ko.md", b"caf\xe9", "save the file as UTF-8", true),
            ("privacy.md", &vec![b'a'; (1 << 20) + 1], "too large", true),
            ("terms.fr.md", b"a", "for en, ko", false),
            ("terms.md.txt", b"a", "not used", false),
            ("events/La Traviata.md", b"a", "by the id", false),
            ("layuot.html", b"a", "no built-in template", false),
            ("de.toml", b"", "language_name", false),
            ("de.toml", b"formats.money = '{{ amount | komma }}'", "no filter named komma", true),
            ("de.toml", b"formats.money = '{{ betrag }}'", "formats.money", true),
            ("de.toml", b"formats.first_weekday = 'Monday'", "1 for Monday", true),
            (
                "layout.html",
                b"{% if 0 %}{% include 'foot.html' %}{% endif %}",
                "no template named foot.html",
                true,
            ),
            ("order.html", b"{{ t('shwos') }}", "no text named shwos", true),
            ("terms.md", b"PK\x03\x04\0\0", "not plain text", false),
            ("en.toml", b"words.from = '{{ prize }}'", "prize", false),
        ] {
            let FileFindings { faults, warnings } = check_files(&open(&[(name, content)]).0);
            let named = if is_fault { faults } else { warnings }.concat();
            assert!(named.contains(name) && named.contains(cause), "{name}: {named}");
        }
    }

    #[tokio::test]
    async fn unused_folder_is_named() {
        let (shop, folder) = open(&[]);
        std::fs::create_dir(folder.path().join("templates")).unwrap();
        let FileFindings { faults, warnings } = check_files(&shop);
        assert_eq!(faults, [""; 0]);
        assert!(warnings[0].contains("templates: not used"), "{warnings:?}");
    }

    #[tokio::test]
    async fn terms_in_one_language_bind_the_buyers_of_all() {
        let (shop, _folder) = open(&[("terms.ko.md", b"a")]);
        let visit = Visit::new(Arc::new(shop), "/", &http::HeaderMap::new(), Form::parse(b"language=en"));
        assert!(
            matches!(visit.find_document("terms"), Some(Document::File(path)) if path.ends_with("terms.ko.md"))
        );
    }

    #[tokio::test]
    async fn regional_language_gets_its_terms_and_its_direction() {
        for (tag, terms) in [
            ("pt-BR", "terms.pt-BR.md"),
            ("pt_BR", "terms.pt_BR.md"),
            ("zh-Hant", "terms.zh-Hant.md"),
            ("ar-EG", "terms.ar.md"),
        ] {
            let (shop, folder) = open(&[
                (&format!("{tag}.toml"), b"words.language_name = 'a'"),
                (terms, b"a"),
                ("terms.md", b"b"),
            ]);
            assert_eq!(check_files(&shop).warnings, [""; 0]);
            let visit = Visit::new(
                Arc::new(shop),
                "/",
                &http::HeaderMap::new(),
                Form::parse(format!("language={tag}").as_bytes()),
            );
            assert!(
                matches!(visit.find_document("terms"), Some(Document::File(path)) if path == folder.path().join(terms))
            );
            let page = visit.render("erasure.html", context! {}).unwrap();
            assert_eq!(String::from_utf8_lossy(page.body()).contains("dir=\"rtl\""), tag == "ar-EG");
        }
    }
}
