//! The settings that the page "Going live" installs.

const TEMPLATES: [(&str, &str); 5] = [
    ("earlybird.toml", include_str!("earlybird.toml.in")),
    ("shop.toml", include_str!("shop.toml.in")),
    ("Caddyfile", include_str!("Caddyfile.in")),
    ("nginx.conf", include_str!("nginx.conf.in")),
    ("pgbackrest.conf", include_str!("pgbackrest.conf.in")),
];

#[derive(Clone, Copy)]
pub(in crate::commands) struct LiveSite<'a> {
    pub(in crate::commands) domain: &'a str,
    pub(in crate::commands) provider: &'a str,
}

impl LiveSite<'_> {
    /// The name and the content of each file. A template's line that begins with `@toss@` or `@stripe@` is for that provider only.
    pub(super) fn write_settings(self) -> [(&'static str, String); TEMPLATES.len()] {
        let own_mark = format!("@{}@", self.provider);
        TEMPLATES.map(|(name, template)| {
            let lines =
                template.split_inclusive('\n').map(|line| line.strip_prefix(&own_mark).unwrap_or(line));
            let text: String = lines.filter(|line| !line.starts_with('@')).collect();
            (name, text.replace("@DOMAIN@", self.domain).replace("@PROVIDER@", self.provider))
        })
    }
}
