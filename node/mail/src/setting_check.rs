//! Finds the settings and files with which mail is sent, but not as the operator meant.

use earlybird_core::config::{MailConfig, read_secret};
use earlybird_templates::Texts;
use secrecy::ExposeSecret as _;

use crate::BUILT_IN;

/// Names each link that would lead nowhere.
pub(crate) fn find_link_faults(config: &MailConfig) -> Vec<String> {
    let of_organisers =
        config.organisers.iter().map(|(name, sender)| (format!("mail.organisers.{name}"), sender.clone()));
    let mut faults = Vec::new();
    for (section, sender) in [("mail".to_owned(), config.sender_of(""))].into_iter().chain(of_organisers) {
        for (key, link, placeholders) in [
            ("performance_url", &sender.performance_url, &["{performance}"][..]),
            ("order_url", &sender.order_url, &["{order}", "{key}"]),
            ("transfer_url", &sender.transfer_url, &["{performance}", "{token}"]),
            ("ballot_url", &sender.ballot_url, &["{ballot}"]),
        ] {
            if placeholders
                .iter()
                .fold(link.clone(), |rest, known| rest.replace(known, ""))
                .contains(['{', '}'])
            {
                faults.push(format!(
                    "{section}.{key}: has an unknown placeholder; accepted are {}",
                    placeholders.join(", ")
                ));
            } else if key == "transfer_url" && !link.is_empty() && !link.contains("{token}") {
                faults
                    .push(format!("{section}.{key}: needs {{token}}, or no recipient can accept a transfer"));
            }
        }
    }
    faults
}

pub(crate) fn list_warnings(config: &MailConfig, texts: &Texts) -> Vec<String> {
    let (mut warnings, language) = (Vec::new(), texts.choose(&[&config.language]));
    if language.tag.split('-').next() != config.language.to_lowercase().split(['-', '_']).next() {
        warnings.push(format!(
            "mail.language: mail.templates_dir has no texts for {:?}, so English is used",
            config.language
        ));
    }
    if let Some(file) = &config.password_file
        && read_secret(file).is_ok_and(|password| password.expose_secret().is_empty())
    {
        warnings.push(format!("mail.password_file: {} is empty", file.display()));
    }
    let Some(folder) = &config.templates_dir else { return warnings };
    for (layout, _) in BUILT_IN.layouts {
        let used = language
            .templates
            .get_template(layout)
            .map(|layout| layout.undeclared_variables(false))
            .unwrap_or_default();
        for part in ["paragraphs", "link", "tables"].into_iter().filter(|part| !used.contains(*part)) {
            warnings.push(format!(
                "mail.templates_dir: {layout} does not use `{part}`, so each message lacks that part"
            ));
        }
    }
    for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if !name.starts_with('.')
            && !name.ends_with(".toml")
            && BUILT_IN.layouts.iter().all(|(layout, _)| *layout != name)
        {
            warnings.push(format!("mail.templates_dir: {name} is not used; the node reads layout.html, layout.txt and files such as de.toml"));
        }
    }
    warnings
}
