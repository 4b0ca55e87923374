//! Keeps users' text inert when a table is written to a terminal or for a spreadsheet.

/// Whether a terminal acts on a character: control codes, and marks that reorder or break a line.
#[must_use]
pub fn is_terminal_control(character: char) -> bool {
    character.is_control() || matches!(character, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// The text on one line, with escapes such as `\n` and `\u{1b}` in place of terminal controls.
#[must_use]
pub fn escape_controls(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        if is_terminal_control(character) {
            escaped.extend(character.escape_default());
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// A quoted CSV field. Text that a spreadsheet would run as a formula gets a leading apostrophe. A spreadsheet that splits at
/// semicolons or tabs ignores these quotes, so the same holds after each of those, and after a line break.
#[must_use]
pub fn quote_csv_text(text: &str) -> String {
    let mut quoted = String::from('"');
    for (index, part) in text.split_inclusive([';', '\t', '\r', '\n']).enumerate() {
        let start = part.trim_start_matches(|sign: char| sign.is_whitespace() || index > 0 && sign == '"');
        if index == 0 && part.starts_with(['\t', '\r'])
            || start.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
        {
            quoted.push('\'');
        }
        quoted += &part.replace('"', "\"\"");
    }
    quoted + "\""
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_terminal_controls_are_escaped() {
        assert_eq!(escape_controls("\x1b[2J\r\n\u{9b}\u{202e}"), r"\u{1b}[2J\r\n\u{9b}\u{202e}");
        let plain = "\"R석\" C:\\e\u{301} 👨\u{200d}🎨";
        assert_eq!(escape_controls(plain), plain);
    }

    #[test]
    fn formulas_become_text() {
        for text in ["=1+1", "+1", "-1", "@SUM(A1)", " =1", "\tx"] {
            assert_eq!(quote_csv_text(text), format!("\"'{text}\""));
        }
        assert_eq!(quote_csv_text("Zq;=1+2; @a\n-b;c"), "\"Zq;'=1+2;' @a\n'-b;c\"");
        assert_eq!(quote_csv_text("A+ \"best\""), "\"A+ \"\"best\"\"\"");
    }
}
