//! Reads the sources, one over the other, and reports all that is wrong at once.

use std::path::PathBuf;

use earlybird_text::toml_faults::{describe_unknown_key, explain_toml_error};
use figment::error::Kind;
use figment::providers::{Format, Serialized, Toml};
use figment::value::{Dict, Value};
use figment::{Figment, Profile, Provider};

use super::Config;
use super::check::Checks;
use super::fault::{ConfigError, ConfigFault, describe_error};
use super::read_text_file;

/// Largest configuration file.
const FILE_BYTES_MAX: u64 = 1024 * 1024;

/// Start of the name of every variable that is read.
const PREFIX: &str = "EARLYBIRD_";

/// Between section and key. Variables without it are not ours: a container platform sets `EARLYBIRD_SERVICE_HOST` and the like
/// for a service of that name.
const SEPARATOR: &str = "__";

/// Settings of earlier releases, each with what takes its place.
const REMOVED_KEYS: [(&str, &str); 3] = [
    ("cluster.gossip_listen", "nodes discover each other through the database"),
    ("cluster.seeds", "nodes discover each other through the database"),
    ("store.form_max", "a node writes only the newest format, so make a backup to keep a rollback possible"),
];

/// Where a configuration comes from, besides the defaults.
#[derive(Clone, Debug, Default)]
pub struct Sources {
    /// The file, if there is one.
    pub file: Option<PathBuf>,
    /// Variables of the environment by name; only `EARLYBIRD_SECTION__KEY` are read.
    pub environment: Vec<(String, String)>,
    /// Values of the command line: key with its section, such as `grpc.listen`, and text as in the environment.
    pub overrides: Vec<(&'static str, String)>,
}

/// Loads and checks the configuration.
///
/// # Errors
/// Every key that is unknown, and every value that is not accepted.
pub fn load(sources: &Sources) -> Result<Config, ConfigError> {
    let figment = merge_sources(sources)?;
    let mut faults = Vec::new();
    let config =
        extract_config(&figment, &mut faults).ok_or_else(|| ConfigError { faults: faults.clone() })?;
    for (key, message) in Checks::find_faults(&config) {
        if !faults.iter().any(|fault| fault.key == key) {
            let origin = find_origin(&figment, sources, &key);
            faults.push(ConfigFault { key, message, origin });
        }
    }
    for fault in faults.iter_mut().filter(|fault| fault.origin.is_empty()) {
        fault.origin = find_origin(&figment, sources, &fault.key);
    }
    if faults.is_empty() { Ok(config) } else { Err(ConfigError { faults }) }
}

fn merge_sources(sources: &Sources) -> Result<Figment, ConfigError> {
    let mut figment = default_values();
    if let Some(path) = &sources.file {
        let unreadable = |message: String| ConfigError {
            faults: vec![ConfigFault { key: String::new(), message, origin: path.display().to_string() }],
        };
        let text = read_text_file(path, FILE_BYTES_MAX)
            .map_err(|error| unreadable(format!("the configuration file cannot be read: {error}")))?;
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        // The parser's own report quotes the line, which may have a secret.
        Toml::from_str::<Dict>(&text)
            .map_err(|error| unreadable(explain_toml_error(&text, error.span(), error.message())))?;
        figment = figment.merge(Toml::string(&text));
    }
    for (name, value) in &sources.environment {
        if let Some(key) = key_of_variable(name) {
            figment = figment.merge(Serialized::default(&key, parse_value(&key, value)));
        }
    }
    for (key, value) in &sources.overrides {
        figment = figment.merge(Serialized::default(key, parse_value(key, value)));
    }
    Ok(figment)
}

/// Text such as `007` or `1.10` would lose digits as a number, so it is one only where the key's default is one.
fn parse_value(key: &str, text: &str) -> Value {
    let Ok(value) = text.parse::<Value>();
    let loses_digits = matches!(value, Value::Num(..))
        && serde_json::to_string(&value).is_ok_and(|shown| shown != text.trim());
    let takes_number = || matches!(default_values().find_value(key), Ok(Value::Num(..)));
    if loses_digits && !takes_number() { text.trim().into() } else { value }
}

/// The key that a variable sets, if it is one of ours.
fn key_of_variable(name: &str) -> Option<String> {
    let key = name.strip_prefix(PREFIX)?;
    key.contains(SEPARATOR).then(|| key.to_lowercase().replace(SEPARATOR, "."))
}

fn default_values() -> Figment {
    Figment::from(Serialized::defaults(Config::default()))
}

/// Extracts the configuration. A value with a fault is replaced by its default, so that the next fault can be found.
fn extract_config(figment: &Figment, faults: &mut Vec<ConfigFault>) -> Option<Config> {
    /// More faults than this are not worth reading.
    const FAULTS_MAX: usize = 100;
    let mut add_fault = |key: String, message: String| {
        faults.push(ConfigFault { key, message, origin: String::new() });
    };
    let mut dict = match figment.data() {
        Ok(mut profiles) => profiles.remove(&Profile::Default).unwrap_or_default(),
        Err(error) => {
            add_fault(error.path.join("."), describe_error(&error.kind));
            return None;
        }
    };
    for _ in 0..FAULTS_MAX {
        let error = match Value::from(dict.clone()).deserialize::<Config>() {
            Ok(config) => return Some(config),
            Err(error) => error,
        };
        let mut path = error.path.clone();
        if let Kind::UnknownField(name, known) = &error.kind {
            if path.last() != Some(name) {
                path.push(name.clone());
            }
            let key = path.join(".");
            let message = match REMOVED_KEYS.iter().find(|(removed, _)| *removed == key) {
                Some((_, replacement)) => format!("this setting no longer exists, remove it: {replacement}"),
                None => describe_unknown_key(name, known),
            };
            add_fault(key, message);
            remove_value(&mut dict, &path)?;
        } else {
            add_fault(path.join("."), describe_error(&error.kind));
            match default_values().find_value(path.join(".")) {
                Ok(default) => replace_value(&mut dict, &path, default)?,
                Err(_) => remove_value(&mut dict, &path)?,
            }
        }
    }
    None
}

fn remove_value(dict: &mut Dict, path: &[String]) -> Option<()> {
    parent_section(dict, path)?.remove(path.last()?).map(drop)
}

fn replace_value(dict: &mut Dict, path: &[String], value: Value) -> Option<()> {
    parent_section(dict, path)?.insert(path.last()?.clone(), value).map(drop)
}

fn parent_section<'dict>(dict: &'dict mut Dict, path: &[String]) -> Option<&'dict mut Dict> {
    let (_, sections) = path.split_last()?;
    sections.iter().try_fold(dict, |dict, section| match dict.get_mut(section) {
        Some(Value::Dict(_, inner)) => Some(inner),
        _ => None,
    })
}

/// Where the value of `key` was set.
fn find_origin(figment: &Figment, sources: &Sources, key: &str) -> String {
    if sources.overrides.iter().any(|(overridden, _)| *overridden == key) {
        return "the command line".into();
    }
    let variable = sources.environment.iter().find(|(name, _)| key_of_variable(name).as_deref() == Some(key));
    if let Some((name, _)) = variable {
        return name.clone();
    }
    let from_file = figment.find_metadata(key).is_some_and(|metadata| metadata.name.contains("TOML"));
    let file = sources.file.as_ref().filter(|_| from_file);
    file.map(|file| file.display().to_string()).unwrap_or_default()
}
