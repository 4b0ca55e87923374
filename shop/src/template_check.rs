//! Finds the mistakes in a venue's templates and texts that would otherwise show only on the page that uses them.

use earlybird_templates::fill_in;
use minijinja::machinery::{Token, tokenize};
use minijinja::{Environment, context};

/// Uses the formats of times and numbers as the pages do.
const SAMPLE_FORMATS: &str = "{{ 0 | time(event) }}{{ 0 | time(event, 'short_time') }}{{ 0 | time(event, 'clock') }}\
    {{ 123450 | money(event) }}{{ 1000 | number }}{{ t('formats.month', year=2027, month=1) }}{{ t('formats.weekday', weekday=1) }}";

/// The name of each template or text that cannot work, with the cause.
pub(crate) fn find_template_faults(templates: &Environment<'_>) -> Vec<(String, String)> {
    let mut faults = Vec::new();
    for (name, template) in templates.templates() {
        faults.extend(
            find_unknown_names(templates, template.source())
                .into_iter()
                .map(|cause| (name.to_owned(), cause)),
        );
    }
    if faults.is_empty()
        && let Err(error) =
            templates.render_str(SAMPLE_FORMATS, context! { event => context! { currency_code => "EUR" } })
    {
        faults.push(("[formats]".to_owned(), error.to_string()));
    }
    let first_weekday = fill_in(templates, "formats.first_weekday", context! {}).unwrap_or_default();
    if !matches!(first_weekday.trim().parse(), Ok(1..=7)) {
        faults.push(("formats.first_weekday".to_owned(), "must be 1 for Monday to 7 for Sunday".to_owned()));
    }
    faults
}

fn find_unknown_names(templates: &Environment<'_>, source: &str) -> Vec<String> {
    let tokens = Vec::from_iter(
        tokenize(source, false, templates.syntax().clone()).map_while(Result::ok).map(|(token, _)| token),
    );
    let is_missing = |name: &str| templates.get_template(name).is_err();
    let is_filter = |name: &str| {
        templates
            .render_str("{{ 'yes' if name is filter else '' }}", context! { name })
            .is_ok_and(|answer| answer == "yes")
    };
    let check = |at: usize| match &tokens[at..] {
        [Token::Pipe, Token::Ident(name), ..] if !is_filter(name) => {
            Some(format!("there is no filter named {name}"))
        }
        [
            Token::BlockStart,
            Token::Ident("include" | "extends" | "import" | "from"),
            Token::Str(name),
            Token::BlockEnd | Token::Ident("as" | "import"),
            ..,
        ] if is_missing(name) => Some(format!("there is no template named {name}")),
        [Token::Ident("t"), Token::ParenOpen, Token::Str(name), Token::ParenClose | Token::Comma, ..]
            if is_missing(name) && is_missing(&format!("words.{name}")) =>
        {
            Some(format!("there is no text named {name}"))
        }
        _ => None,
    };
    (0..tokens.len()).filter_map(check).collect()
}
