//! Parses TOML and JSON into a [`Tree`].

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use serde_json::value::RawValue;
use toml_edit::{Document, Item, TableLike, Value};
use toml_parser::Source;
use toml_parser::lexer::TokenKind::{Comma, Dot, Equals, LeftCurlyBracket, LeftSquareBracket};

use super::faults::{Faults, Origin};
use super::tree::{Content, Tree};

/// Most keys, list items and tables in a file. The parser needs up to about 1 KiB of memory for each.
const VALUES_MAX: usize = 500_000;
/// No message of the API has nearly as many fields.
const TABLE_KEYS_MAX: usize = 10_000;
/// A refund table is three levels deep.
const JSON_DEPTH_MAX: usize = 8;

/// The parser's messages describe the grammar, which says little to someone who typed `90,000` or a Windows path.
const VALUE_EXAMPLES: &str = "write a number without separators (90000), a text in straight quotes, a time as \
                              2027-05-01 19:30, and a path with / or in single quotes ('plans\\hall.json')";

/// Finds the line of a byte offset without counting from the start each time.
struct LineIndex {
    file: Rc<str>,
    line_feeds: Vec<usize>,
}

impl LineIndex {
    fn new(file: &str, text: &str) -> Self {
        Self { file: file.into(), line_feeds: text.match_indices('\n').map(|(offset, _)| offset).collect() }
    }

    fn at_line(&self, line: usize) -> Origin {
        Origin { file: Rc::clone(&self.file), line }
    }

    fn at_offset(&self, offset: usize) -> Origin {
        self.at_line(self.line_feeds.partition_point(|line_feed| *line_feed < offset) + 1)
    }

    /// Tables that dotted keys imply have no span.
    fn at_span(&self, span: Option<Range<usize>>, outer: &Origin) -> Origin {
        span.map_or_else(|| outer.clone(), |span| self.at_offset(span.start))
    }
}

/// None if the text is not TOML. The parser stops at its first error.
pub(super) fn parse_toml(file: &str, text: &str, faults: &mut Faults) -> Option<Rc<Tree>> {
    let lines = LineIndex::new(file, text);
    if let Some((offset, message)) = find_excess(text) {
        faults.add(&lines.at_offset(offset), message);
        return None;
    }
    match Document::parse(text) {
        Ok(document) => Some(read_table(document.as_table(), lines.at_line(1), &lines)),
        Err(error) => {
            let origin = lines.at_span(error.span(), &lines.at_line(1));
            let line = text.lines().nth(origin.line - 1).unwrap_or_default().trim_ascii();
            // The escapes show a no-break space or an invisible character.
            let show = |letter: char| match letter {
                '"' | '\'' | '\\' => letter.to_string(),
                _ => letter.escape_debug().to_string(),
            };
            let line: String = line.chars().map(show).collect();
            faults.add(&origin, format!("not valid TOML: `{line}` ({}); {VALUE_EXAMPLES}", error.message()));
            None
        }
    }
}

/// The offset at which the text exceeds a limit, and the error. The lexer is much faster than the parser.
fn find_excess(text: &str) -> Option<(usize, String)> {
    let (mut values, mut keys) = (0, 0);
    for token in Source::new(text).lex() {
        values += usize::from(matches!(token.kind(), Equals | Comma | LeftSquareBracket | Dot));
        match token.kind() {
            Equals => keys += 1,
            LeftSquareBracket | LeftCurlyBracket => keys = 0,
            _ => {}
        }
        let offset = token.span().start();
        if values > VALUES_MAX {
            return Some((
                offset,
                format!("the file has more than {VALUES_MAX} values; split it, or use [defaults]"),
            ));
        }
        if keys > TABLE_KEYS_MAX {
            return Some((offset, format!("a table has more than {TABLE_KEYS_MAX} keys")));
        }
    }
    None
}

fn read_table(table: &dyn TableLike, origin: Origin, lines: &LineIndex) -> Rc<Tree> {
    let entries = table.iter().filter_map(|(key, item)| {
        let origin = lines.at_span(table.key(key).and_then(toml_edit::Key::span), &origin);
        let tree = match item {
            Item::None => return None,
            Item::Value(value) => read_value(value, &origin, lines),
            Item::Table(inner) => read_table(inner, lines.at_span(inner.span(), &origin), lines),
            Item::ArrayOfTables(tables) => {
                let items =
                    tables.iter().map(|inner| read_table(inner, lines.at_span(inner.span(), &origin), lines));
                let content = Content::List(items.collect());
                Tree::new(origin, content)
            }
        };
        Some((key.to_owned(), tree))
    });
    let content = Content::Table(entries.collect());
    Tree::new(origin, content)
}

fn read_value(value: &Value, outer: &Origin, lines: &LineIndex) -> Rc<Tree> {
    let origin = lines.at_span(value.span(), outer);
    let content = match value {
        Value::String(text) => Content::Text(text.value().clone()),
        Value::Integer(number) => Content::Integer(*number.value()),
        Value::Float(number) => Content::Float(*number.value()),
        Value::Boolean(value) => Content::Bool(*value.value()),
        Value::Datetime(time) => Content::Time(time.value().to_string()),
        Value::Array(items) => {
            Content::List(items.iter().map(|item| read_value(item, &origin, lines)).collect())
        }
        Value::InlineTable(table) => return read_table(table, origin, lines),
    };
    Tree::new(origin, content)
}

/// Parses a message in the JSON form of protobuf: keys may be in camel case, and amounts in quotes. None if it is not JSON.
pub(super) fn parse_json(file: &str, text: &str, faults: &mut Faults) -> Option<Rc<Tree>> {
    let lines = LineIndex::new(file, text);
    let tree = serde_json::from_str(text).and_then(|root| read_json(root, "", 0, text, &lines));
    tree.map_err(|error| faults.add(&lines.at_line(error.line().max(1)), format!("not valid JSON: {error}")))
        .ok()
}

fn read_json(
    raw: &RawValue,
    key: &str,
    depth: usize,
    text: &str,
    lines: &LineIndex,
) -> serde_json::Result<Rc<Tree>> {
    if depth > JSON_DEPTH_MAX {
        return Err(serde::de::Error::custom(format!("more than {JSON_DEPTH_MAX} levels of brackets")));
    }
    // A raw value is a slice of the text.
    let json = raw.get();
    let origin = lines.at_offset(json.as_ptr().addr() - text.as_ptr().addr());
    let content = match json.chars().next() {
        Some('{') => {
            let fields: BTreeMap<String, &RawValue> = serde_json::from_str(json)?;
            let entries =
                fields.into_iter().filter(|(_, value)| value.get() != "null").map(|(key, value)| {
                    let key = to_snake_case(&key);
                    read_json(value, &key, depth + 1, text, lines).map(|value| (key, value))
                });
            Content::Table(entries.collect::<Result<_, _>>()?)
        }
        Some('[') => {
            let items: Vec<&RawValue> = serde_json::from_str(json)?;
            let items = items.into_iter().map(|item| read_json(item, key, depth + 1, text, lines));
            Content::List(items.collect::<Result<_, _>>()?)
        }
        Some('"') => {
            let text: String = serde_json::from_str(json)?;
            let amount = text.parse().ok().filter(|_| key.ends_with("_minor"));
            amount.map_or(Content::Text(text), Content::Integer)
        }
        Some('t' | 'f') => Content::Bool(json == "true"),
        _ => json.parse().map_or_else(|_| Content::Float(json.parse().unwrap_or(f64::NAN)), Content::Integer),
    };
    Ok(Tree::new(origin, content))
}

fn to_snake_case(key: &str) -> String {
    let mut snake = String::new();
    for character in key.chars() {
        if character.is_ascii_uppercase() && snake.ends_with(|last: char| last.is_ascii_lowercase()) {
            snake.push('_');
        }
        snake.push(character.to_ascii_lowercase());
    }
    snake
}
