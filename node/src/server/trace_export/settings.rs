//! Combines the section `[traces]` with the standard `OTEL_*` variables.
//!
//! As OpenTelemetry specifies, an empty variable counts as unset, and an invalid one is ignored with a warning.
//! The exporter library reads `OTEL_EXPORTER_OTLP_COMPRESSION` itself. The others are read here, because the library
//! knows neither the certificates nor the variables that turn tracing off, and skips invalid values without a warning.

use std::path::PathBuf;
use std::time::Duration;

use earlybird_core::config::{Config, OtlpProtocol, TracesConfig, parse_otlp_headers, parse_otlp_pairs};
use earlybird_core::runtime::traces::Sampling;
use http::HeaderMap;
use opentelemetry::KeyValue;
use opentelemetry_sdk::Resource;
use url::Url;

const TIMEOUT_DEFAULT: Duration = Duration::from_secs(10);
const TIMEOUT_MS_MAX: u64 = 600_000;
/// The path that OTLP over HTTP adds to a base URL.
const TRACES_PATH: &str = "/v1/traces";

pub(super) struct ExportSettings {
    /// The complete URL of the requests for HTTP, and the server's URL for gRPC.
    pub(super) endpoint: Url,
    pub(super) protocol: OtlpProtocol,
    pub(super) headers: HeaderMap,
    /// Limits each attempt. No retry starts later than this after the first attempt.
    pub(super) timeout: Duration,
    pub(super) ca_file: Option<Variable>,
    pub(super) cert_file: Option<Variable>,
    pub(super) key_file: Option<Variable>,
    pub(super) resource: Resource,
    pub(super) sampling: Sampling,
}

/// An environment variable that is set and not empty.
pub(super) struct Variable {
    pub(super) name: String,
    value: String,
}

impl Variable {
    fn read(name: &str) -> Option<Self> {
        let value = std::env::var(name).ok()?.trim().to_owned();
        (!value.is_empty()).then(|| Self { name: name.to_owned(), value })
    }

    /// Reads an option of the exporter. The variable for traces overrides the one for all signals.
    fn read_option(option: &str) -> Option<Self> {
        Self::read(&format!("OTEL_EXPORTER_OTLP_TRACES_{option}"))
            .or_else(|| Self::read(&format!("OTEL_EXPORTER_OTLP_{option}")))
    }

    pub(super) fn path(&self) -> PathBuf {
        PathBuf::from(&self.value)
    }
}

impl ExportSettings {
    /// Returns the settings, or `None` if tracing is off, and a warning for each ignored variable.
    pub(super) fn read(config: &Config) -> (Option<Self>, Vec<String>) {
        let mut reader = VariableReader::default();
        (reader.read_settings(config), reader.warnings)
    }
}

#[derive(Default)]
struct VariableReader {
    /// They contain no values, because a value may be a secret.
    warnings: Vec<String>,
}

impl VariableReader {
    fn read_settings(&mut self, config: &Config) -> Option<ExportSettings> {
        if self.read_flag(Variable::read("OTEL_SDK_DISABLED")) || !self.is_otlp_selected() {
            return None;
        }
        let (endpoint, protocol) = self.read_receiver(&config.traces)?;
        Some(ExportSettings {
            endpoint,
            protocol,
            headers: self.read_headers(&config.traces),
            timeout: self.read_timeout(),
            ca_file: Variable::read_option("CERTIFICATE"),
            cert_file: Variable::read_option("CLIENT_CERTIFICATE"),
            key_file: Variable::read_option("CLIENT_KEY"),
            resource: self.read_resource(&config.node.id),
            sampling: self.read_sampling(&config.traces),
        })
    }

    fn is_otlp_selected(&mut self) -> bool {
        let parse = |list: &str| {
            let has = |wanted: &str| list.split(',').any(|name| name.trim().eq_ignore_ascii_case(wanted));
            (has("otlp") || has("none")).then(|| has("otlp"))
        };
        self.parse_variable(Variable::read("OTEL_TRACES_EXPORTER"), "otlp or none", parse).unwrap_or(true)
    }

    /// The endpoint and its protocol come from the same source, so variables that are meant for another receiver do not
    /// change the protocol of `traces.otlp_endpoint`. There is no default endpoint.
    fn read_receiver(&mut self, config: &TracesConfig) -> Option<(Url, OtlpProtocol)> {
        if !config.otlp_endpoint.is_empty() {
            let protocol = config.otlp_protocol;
            let url = protocol.parse_endpoint(&config.otlp_endpoint)?;
            let is_complete = url.path().ends_with(TRACES_PATH);
            return Some((complete_url(url, protocol, is_complete), protocol));
        }
        let endpoint = Variable::read_option("ENDPOINT")?;
        let is_complete = endpoint.name.contains("_TRACES_");
        let protocol = self.read_protocol();
        let scheme = if protocol != OtlpProtocol::Grpc || endpoint.value.contains("://") {
            ""
        } else if self.read_flag(Variable::read_option("INSECURE")) {
            "http://"
        } else {
            "https://"
        };
        let accepted = "an http:// or https:// URL, without a path for gRPC,";
        let parse = |text: &str| protocol.parse_endpoint(&format!("{scheme}{text}"));
        let url = self.parse_variable(Some(endpoint), accepted, parse)?;
        Some((complete_url(url, protocol, is_complete), protocol))
    }

    fn read_protocol(&mut self) -> OtlpProtocol {
        let parse = |text: &str| match text.to_ascii_lowercase().as_str() {
            "grpc" => Some(OtlpProtocol::Grpc),
            "http/protobuf" => Some(OtlpProtocol::HttpProtobuf),
            _ => None,
        };
        self.parse_variable(Variable::read_option("PROTOCOL"), "grpc or http/protobuf", parse)
            .unwrap_or(OtlpProtocol::HttpProtobuf)
    }

    fn read_headers(&mut self, config: &TracesConfig) -> HeaderMap {
        let mut headers: HeaderMap = parse_otlp_headers(config.header_list()).flatten().collect();
        if let Some(list) = Variable::read_option("HEADERS") {
            for (name, value) in self.keep_valid_entries(&list, parse_otlp_headers(&list.value)) {
                headers.insert(name, value);
            }
        }
        headers
    }

    fn read_timeout(&mut self) -> Duration {
        let accepted = format!("a number of milliseconds from 1 to {TIMEOUT_MS_MAX}");
        let parse = |text: &str| text.parse().ok().filter(|ms| (1..=TIMEOUT_MS_MAX).contains(ms));
        self.parse_variable(Variable::read_option("TIMEOUT"), &accepted, parse)
            .map_or(TIMEOUT_DEFAULT, Duration::from_millis)
    }

    /// Later attributes override earlier ones. The SDK's own detector is not used, because it does not decode the values.
    fn read_resource(&mut self, node: &str) -> Resource {
        let mut attributes = vec![
            KeyValue::new("service.name", "earlybird"),
            KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
            KeyValue::new("service.instance.id", node.to_owned()),
        ];
        if let Some(list) = Variable::read("OTEL_RESOURCE_ATTRIBUTES") {
            let pairs = self.keep_valid_entries(&list, parse_otlp_pairs(&list.value));
            attributes.extend(pairs.into_iter().map(|(key, value)| KeyValue::new(key.to_owned(), value)));
        }
        if let Some(name) = Variable::read("OTEL_SERVICE_NAME") {
            attributes.push(KeyValue::new("service.name", name.value));
        }
        Resource::builder_empty().with_attributes(attributes).build()
    }

    fn read_sampling(&mut self, config: &TracesConfig) -> Sampling {
        let parse = |text: &str| match text.to_ascii_lowercase().as_str() {
            "always_on" => Some((false, Some(1.0))),
            "always_off" => Some((false, Some(0.0))),
            "traceidratio" => Some((false, None)),
            "parentbased_always_on" => Some((true, Some(1.0))),
            "parentbased_always_off" => Some((true, Some(0.0))),
            "parentbased_traceidratio" => Some((true, None)),
            _ => None,
        };
        let accepted = "always_on, always_off or traceidratio, with or without the prefix parentbased_,";
        let (is_parent_based, fixed_ratio) = self
            .parse_variable(Variable::read("OTEL_TRACES_SAMPLER"), accepted, parse)
            .unwrap_or((true, Some(1.0 / f64::from(config.one_call_in))));
        Sampling { ratio: fixed_ratio.unwrap_or_else(|| self.read_ratio()), is_parent_based }
    }

    fn read_ratio(&mut self) -> f64 {
        let parse = |text: &str| text.parse::<f64>().ok().filter(|ratio| (0.0..=1.0).contains(ratio));
        self.parse_variable(Variable::read("OTEL_TRACES_SAMPLER_ARG"), "a number from 0 to 1", parse)
            .unwrap_or(1.0)
    }

    fn read_flag(&mut self, variable: Option<Variable>) -> bool {
        self.parse_variable(variable, "true or false", |text| text.to_ascii_lowercase().parse().ok())
            .unwrap_or(false)
    }

    fn parse_variable<T>(
        &mut self,
        variable: Option<Variable>,
        accepted: &str,
        parse: impl FnOnce(&str) -> Option<T>,
    ) -> Option<T> {
        let Variable { name, value } = variable?;
        let parsed = parse(&value);
        if parsed.is_none() {
            self.warnings.push(format!("{name} is ignored: {accepted} is accepted"));
        }
        parsed
    }

    fn keep_valid_entries<T>(&mut self, list: &Variable, entries: impl Iterator<Item = Option<T>>) -> Vec<T> {
        let mut valid = Vec::new();
        for (number, entry) in (1..).zip(entries) {
            match entry {
                Some(entry) => valid.push(entry),
                None => {
                    let name = &list.name;
                    self.warnings
                        .push(format!("entry {number} of {name} is ignored: name=value is accepted"));
                }
            }
        }
        valid
    }
}

fn complete_url(mut url: Url, protocol: OtlpProtocol, is_complete: bool) -> Url {
    if protocol == OtlpProtocol::HttpProtobuf && !is_complete {
        url.set_path(&format!("{}{TRACES_PATH}", url.path().trim_end_matches('/')));
    }
    url
}
