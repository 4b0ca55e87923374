//! The templates of each language: the built-in ones, and those that an operator's files replace.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use earlybird_text::contacts::parse_language;
use earlybird_text::file::read_text_file;
use earlybird_text::toml_faults::explain_toml_error;
use minijinja::syntax::SyntaxConfig;
use minijinja::{Environment, UndefinedBehavior};

const ENGLISH: &str = "en";
const LANGUAGE_NAME: &str = "words.language_name";
const FILE_BYTES_MAX: u64 = 1024 * 1024;
/// Instructions of one template. Without a limit, a mistaken loop would never end.
const FUEL: u64 = 10_000_000;

/// Templates by name, such as `offer.subject` or `layout.html`.
type TemplateSources = BTreeMap<String, String>;

/// The templates that a program comes with.
pub struct BuiltInTexts {
    /// The TOML file of each language, by tag. English must have every text.
    pub languages: &'static [(&'static str, &'static str)],
    /// The templates that all languages share, by file name.
    pub layouts: &'static [(&'static str, &'static str)],
    /// Adds the program's filters.
    pub prepare: fn(&mut Environment<'static>),
}

/// The templates by language tag, in lower case.
pub struct Texts(BTreeMap<String, Arc<Environment<'static>>>);

#[derive(Clone)]
pub struct Language {
    pub tag: String,
    pub templates: Arc<Environment<'static>>,
}

impl Language {
    /// The value of HTML's attribute `dir`.
    #[must_use]
    pub fn direction(&self) -> &'static str {
        let is_usual =
            ["ar", "ckb", "dv", "fa", "he", "ps", "sd", "ug", "ur", "yi"].contains(&main_language(&self.tag));
        if is_usual && !self.tag.contains("-latn") || self.tag.contains("-arab") { "rtl" } else { "ltr" }
    }
}

impl Texts {
    #[must_use]
    pub fn built_in(own: &BuiltInTexts) -> Self {
        Self::compile(own, &TemplateSources::new(), &BTreeMap::new(), &mut Vec::new())
    }

    /// The built-in templates with those of a folder. A file or a template with a fault is left out.
    pub fn read(own: &BuiltInTexts, folder: &Path, faults: &mut Vec<String>) -> Self {
        let (mut layouts, mut languages) = (TemplateSources::new(), BTreeMap::new());
        let entries = std::fs::read_dir(folder)
            .map_err(|error| faults.push(format!("cannot read {}: {error}", folder.display())));
        for path in entries.into_iter().flatten().flatten().map(|entry| entry.path()) {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            let read = || {
                read_text_file(&path, FILE_BYTES_MAX)
                    .map(|text| text.replace("\r\n", "\n").replace('\r', "\n"))
                    .map_err(|error| error.to_string())
            };
            let added = match name.strip_suffix(".toml") {
                _ if name.starts_with('.') => Ok(()),
                Some(tag) => match parse_language(tag) {
                    Ok(tag) => read()
                        .and_then(|text| parse_texts(&text))
                        .map(|texts| drop(languages.insert(tag.to_lowercase(), texts))),
                    Err(what) => Err(format!("the name {what}")),
                },
                None if own.layouts.iter().any(|(layout, _)| *layout == name) => {
                    read().map(|text| drop(layouts.insert(name.clone(), text)))
                }
                None => Ok(()),
            };
            faults.extend(added.err().map(|what| format!("{name}: {what}")));
        }
        Self::compile(own, &layouts, &languages, faults)
    }

    /// A language starts from the English templates. `en-gb` also takes those of `en`.
    fn compile(
        own: &BuiltInTexts,
        layouts: &TemplateSources,
        custom: &BTreeMap<String, TemplateSources>,
        faults: &mut Vec<String>,
    ) -> Self {
        let built_in = own
            .languages
            .iter()
            .map(|&(tag, text)| (tag, parse_texts(text).expect("the built-in texts are TOML")))
            .collect::<BTreeMap<_, _>>();
        let mut base = built_in[ENGLISH].clone();
        base.extend(own.layouts.iter().map(|&(name, text)| (name.to_owned(), text.to_owned())));
        let mut all = BTreeMap::new();
        for tag in built_in.keys().copied().chain(custom.keys().map(String::as_str)) {
            let (mut templates, main) = (new_environment(), main_language(tag));
            (own.prepare)(&mut templates);
            let layers = [Some(&base), built_in.get(main), Some(layouts), custom.get(main), custom.get(tag)];
            for (name, source) in layers.into_iter().flatten().flatten() {
                let added = if base.contains_key(name) {
                    templates
                        .add_template_owned(name.clone(), source.clone())
                        .map_err(|error| error.to_string())
                } else {
                    Err(format!("there is no text named {name}"))
                };
                faults.extend(added.err().map(|what| {
                    if layouts.contains_key(name) { what } else { format!("{tag}.toml: {what}") }
                }));
            }
            // Under the name of English, or of its main language, nobody could choose it.
            let is_unnamed = !built_in.contains_key(tag) && !custom[tag].contains_key(LANGUAGE_NAME);
            if is_unnamed && base.contains_key(LANGUAGE_NAME) {
                templates.add_template_owned(LANGUAGE_NAME, tag.to_owned()).ok();
            }
            all.insert(tag.to_owned(), Arc::new(templates));
        }
        faults.sort();
        faults.dedup();
        Self(all)
    }

    pub fn languages(&self) -> impl Iterator<Item = Language> {
        self.0.iter().map(|(tag, templates)| Language { tag: tag.clone(), templates: Arc::clone(templates) })
    }

    /// The first of the wanted languages that has texts, or else English.
    #[must_use]
    pub fn choose(&self, wanted: &[&str]) -> Language {
        let wanted: Vec<String> = wanted.iter().map(|tag| tag.to_lowercase().replace('_', "-")).collect();
        let tag = wanted
            .iter()
            .flat_map(|tag| [tag, main_language(tag)])
            .find(|tag| self.0.contains_key(*tag))
            .unwrap_or(ENGLISH);
        Language { tag: tag.to_owned(), templates: Arc::clone(&self.0[tag]) }
    }
}

fn main_language(tag: &str) -> &str {
    tag.split('-').next().unwrap_or(tag)
}

fn parse_texts(text: &str) -> Result<TemplateSources, String> {
    let sections: BTreeMap<String, TemplateSources> =
        toml::from_str(text).map_err(|error| explain_toml_error(text, error.span(), error.message()))?;
    let name_all = |(section, texts): (String, TemplateSources)| {
        texts.into_iter().map(move |(key, text)| (format!("{section}.{key}"), text))
    };
    Ok(sections.into_iter().flat_map(name_all).collect())
}

fn new_environment() -> Environment<'static> {
    let mut templates = Environment::new();
    let syntax = SyntaxConfig::builder().trim_blocks(true).build();
    templates.set_syntax(syntax.expect("the default delimiters are valid"));
    templates.set_undefined_behavior(UndefinedBehavior::SemiStrict);
    templates.set_fuel(Some(FUEL));
    templates
}
