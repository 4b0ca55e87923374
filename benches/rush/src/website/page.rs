//! The parts of a page and of a script that decide a browser's next requests.

use std::collections::HashMap;

use url::Url;

pub(super) type Fields = Vec<(String, String)>;

pub(super) struct ShopPage {
    pub(super) url: Url,
    /// The shop's own styles, scripts and pictures.
    pub(super) files: Vec<String>,
    /// The values that its forms would send, with each checkbox checked.
    pub(super) fields: Fields,
    /// The attributes of its seat map or waiting room.
    pub(super) element: HashMap<String, String>,
    pub(super) is_simulated: bool,
    /// Whether it sends its form again by itself.
    pub(super) resends_form: bool,
}

impl ShopPage {
    pub(super) fn read(url: Url, html: &str) -> anyhow::Result<Self> {
        let mut page = Self {
            url,
            files: Vec::new(),
            fields: Vec::new(),
            element: HashMap::new(),
            is_simulated: false,
            resends_form: false,
        };
        let mut list = String::new();
        for tag in tl::parse(html, tl::ParserOptions::new())?.nodes().iter().filter_map(tl::Node::as_tag) {
            let read = |name| {
                tag.attributes()
                    .get(name)
                    .flatten()
                    .map(|value| value.as_utf8_str().replace("&amp;", "&"))
                    .unwrap_or_default()
            };
            let has_flag =
                |flag| tag.raw().as_utf8_str().split('>').next().is_some_and(|start| start.ends_with(flag));
            match tag.name().as_bytes() {
                b"link" if read("rel") == "stylesheet" => page.files.push(read("href")),
                b"script" | b"img" => page.files.push(read("src")),
                b"form" => page.resends_form |= read("id") == "retry",
                b"select" => list = read("name"),
                b"option" if has_flag("selected") => page.fields.push((list.clone(), read("value"))),
                b"input" if read("type") == "radio" => page.is_simulated |= read("name") == "paymentKey",
                b"input" => page.fields.push((read("name"), read("value"))),
                b"earlybird-seat-map" | b"earlybird-waiting-room" => page.element.extend(
                    tag.attributes()
                        .iter()
                        .map(|(name, value)| (name.into_owned(), value.unwrap_or_default().into_owned())),
                ),
                _ => {}
            }
        }
        page.files.retain(|path| path.starts_with('/'));
        page.fields.retain(|(name, _)| !name.is_empty());
        Ok(page)
    }

    pub(super) fn find_field(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(own, _)| own == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn fill_in(&self, typed: &[(&str, &str)]) -> Fields {
        let others = self.fields.iter().filter(|(name, _)| typed.iter().all(|(own, _)| own != name)).cloned();
        others.chain(typed.iter().map(|&(name, value)| (name.to_owned(), value.to_owned()))).collect()
    }
}

pub(super) struct PageScript {
    pub(super) imports: Vec<String>,
    /// Whether it is a seat map that can poll. That of 5f07d615 reads by calls, and opens both streams.
    pub(super) can_poll: bool,
}

impl PageScript {
    pub(super) fn read(code: &str) -> Self {
        let imports =
            code.lines().filter(|line| line.starts_with("import ")).filter_map(|line| line.split('"').nth(1));
        Self { imports: imports.map(String::from).collect(), can_poll: code.contains("canPoll") }
    }
}
