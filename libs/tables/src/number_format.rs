//! Shows a value as the number format of its cell does, as far as that matters for an id: `"FAN"00000` shows 734 as `FAN00734`.

/// A part of a number format.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FormatPart {
    Literal(char),
    /// `0`: a digit, or a zero.
    Zero,
    /// `#` or `?`: a digit, or nothing.
    Digit,
    /// `General` or `@`: the whole value.
    Value,
    /// A decimal point, a thousands separator, an exponent, a fraction or a percentage.
    Arithmetic,
    /// Such as `[>999]`, which chooses among the sections.
    Condition,
}

/// Excel's limit.
const FORMAT_CHARS_MAX: usize = 255;

/// The text of a number. `plain` is the number with a decimal point. Decimals and thousands separators are no part of an id, so a
/// format that adds nothing else gives `plain`. None if the format adds text in a way that is not reproduced here.
pub(crate) fn show_number(plain: &str, format: &str) -> Option<String> {
    let sections = parse_sections(format);
    let parts = &sections[0];
    let has_text = |parts: &[FormatPart]| {
        parts.iter().any(|part| matches!(part, FormatPart::Literal(sign) if *sign != ' '))
    };
    if parts.contains(&FormatPart::Condition) {
        return (!sections.iter().any(|parts| has_text(parts))).then(|| plain.to_owned());
    }
    if parts.contains(&FormatPart::Value) {
        return Some(fill_value(parts, plain));
    }
    let is_placeholder = |part: &FormatPart| matches!(part, FormatPart::Zero | FormatPart::Digit);
    let is_whole =
        plain.bytes().all(|byte| byte.is_ascii_digit()) && !parts.contains(&FormatPart::Arithmetic);
    let Some(first) = parts.iter().position(is_placeholder).filter(|_| is_whole) else {
        return (!has_text(parts)).then(|| plain.to_owned());
    };
    let (mut digits, mut shown) = (plain.chars().rev(), Vec::new());
    for (index, part) in parts.iter().enumerate().rev() {
        shown.extend(match part {
            FormatPart::Literal(sign) => Some(*sign),
            FormatPart::Zero => digits.next().or(Some('0')),
            _ => digits.next(),
        });
        if index == first {
            shown.extend(digits.by_ref());
        }
    }
    Some(shown.into_iter().rev().collect())
}

/// The text under a format such as `"FAN-"@`; none if the format has no section for text.
pub(crate) fn show_text(text: &str, format: &str) -> Option<String> {
    let sections = (format.len() > 1 && format.contains('@') && !text.trim().is_empty())
        .then(|| parse_sections(format))?;
    sections.last().filter(|parts| parts.contains(&FormatPart::Value)).map(|parts| fill_value(parts, text))
}

fn fill_value(parts: &[FormatPart], value: &str) -> String {
    let mut shown = String::new();
    for part in parts {
        match part {
            FormatPart::Literal(sign) => shown.push(*sign),
            FormatPart::Value => shown.push_str(value),
            _ => {}
        }
    }
    shown
}

/// At least one section. The first is for positive numbers.
fn parse_sections(format: &str) -> Vec<Vec<FormatPart>> {
    let (mut sections, mut parts) = (Vec::new(), Vec::new());
    let mut signs = format.chars().take(FORMAT_CHARS_MAX).peekable();
    while let Some(sign) = signs.next() {
        match sign {
            ';' => sections.push(std::mem::take(&mut parts)),
            '"' => parts.extend(signs.by_ref().take_while(|sign| *sign != '"').map(FormatPart::Literal)),
            '\\' => parts.extend(signs.next().map(FormatPart::Literal)),
            // Padding as wide as the next character.
            '_' | '*' => _ = signs.next(),
            '[' => {
                let inner: String = signs.by_ref().take_while(|sign| *sign != ']').collect();
                parts.extend(inner.starts_with(['<', '>', '=']).then_some(FormatPart::Condition));
                // A currency with its locale, such as `[$€-407]`.
                let currency = inner.strip_prefix('$').unwrap_or_default().chars();
                parts.extend(currency.take_while(|sign| *sign != '-').map(FormatPart::Literal));
            }
            '0' => parts.push(FormatPart::Zero),
            '#' | '?' => parts.push(FormatPart::Digit),
            '@' => parts.push(FormatPart::Value),
            'G' | 'g' if signs.clone().take(6).collect::<String>().eq_ignore_ascii_case("eneral") => {
                signs.nth(5);
                parts.push(FormatPart::Value);
            }
            'E' | 'e' if signs.next_if(|sign| matches!(sign, '+' | '-')).is_some() => {
                parts.push(FormatPart::Arithmetic)
            }
            '.' | ',' | '/' => parts.push(FormatPart::Arithmetic),
            '%' => parts.extend([FormatPart::Arithmetic, FormatPart::Literal(sign)]),
            _ => parts.push(FormatPart::Literal(sign)),
        }
    }
    sections.push(parts);
    sections
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_is_shown_with_the_text_of_its_format() {
        for (plain, format, expected) in [
            ("734", r#""FAN"00000"#, Some("FAN00734")),
            ("734", r"\F\A\N\-00000;[Red]0", Some("FAN-00734")),
            ("1234567", "00-000", Some("1234-567")),
            ("734", "0000 0000", Some("0000 0734")),
            ("7", r#"General"열""#, Some("7열")),
            ("734", "[Blue][$-412]00000_ ", Some("00734")),
            ("1234", "#,##0.00", Some("1234")),
            ("1234", r#"_(* #,##0_);_(* (#,##0);_(* "-"_);_(@_)"#, Some("1234")),
            ("1234", "0.00E+00", Some("1234")),
            ("1.5", "000", Some("1.5")),
            ("1.5", r#""FAN"000"#, None),
            ("0.5", "0%", None),
            ("5551234", "[<=9999999]###-####;(###) ###-####", None),
        ] {
            assert_eq!(show_number(plain, format).as_deref(), expected, "{format}");
        }
        assert_eq!(show_text("AB12", r#""FAN-"@"#).as_deref(), Some("FAN-AB12"));
        assert_eq!(show_text("AB12", r#""FAN"000"#), None);
    }
}
