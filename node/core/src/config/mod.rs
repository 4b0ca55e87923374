//! What the node is configured with: one struct for each section of the file, checked before anything starts.
//!
//! ```text
//! defaults ──► file (TOML) ──► EARLYBIRD_SECTION__KEY ──► command line        each overrides those before it
//! ```
//!
//! Each section has the file of its name, with the default of each key and what is accepted. Two kinds of defaults are
//! elsewhere: those of `[store]` in `persistence/src/base/options.rs`, and the limits of a single performance, such as how long a
//! hold lives, in `node/engine/src/settings.rs`. `node/earlybird.example.toml` explains all keys; a test sees to it that it names
//! every one with its default.

mod auth;
mod browsers;
mod check;
mod cluster;
mod console;
mod coupons;
mod exposure;
mod fault;
mod grpc;
mod http;
mod jobs;
mod lane;
mod load;
mod log;
mod mail;
mod names;
mod node;
mod payments;
mod provider;
mod secret_file;
mod shard;
mod store;
mod stripe;
mod tls;
mod traces;
mod value;
mod waiting_rooms;
mod webhooks;

use earlybird_persistence::StoreOptions;
use serde::{Deserialize, Serialize};

pub use self::http::HttpConfig;
pub use auth::AuthConfig;
pub use auth::{ROLE_NAMES, parse_key_url};
pub use browsers::BrowsersConfig;
pub use cluster::{ClusterConfig, Rebalance};
pub use console::ConsoleConfig;
pub use coupons::{CouponsConfig, LeapDay};
pub use earlybird_text::file::read_text_file;
pub use fault::{ConfigError, ConfigFault};
pub use grpc::GrpcConfig;
pub use jobs::JobsConfig;
pub use lane::LaneConfig;
pub use load::{Sources, load};
pub use log::{LogConfig, LogFormat};
pub use mail::{MailConfig, MailSender, SmtpSecurity, SmtpServer, parse_mailbox};
pub use names::NameList;
pub use node::NodeConfig;
pub use payments::{Gateway, PaymentsConfig, TossConfig};
pub use provider::ProviderSettings;
pub(crate) use secret_file::read_exact_secret;
pub use secret_file::read_secret;
pub use shard::ShardConfig;
pub(crate) use store::mask_url;
pub use stripe::StripeConfig;
pub use tls::{ClientAuth, TlsConfig};
pub use traces::{OtlpProtocol, TracesConfig};
pub use traces::{parse_otlp_headers, parse_otlp_pairs};
pub use waiting_rooms::WaitingRoomsConfig;
pub use webhooks::WebhooksConfig;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    pub node: NodeConfig,
    pub cluster: ClusterConfig,
    pub tls: TlsConfig,
    pub grpc: GrpcConfig,
    pub browsers: BrowsersConfig,
    pub console: ConsoleConfig,
    pub http: HttpConfig,
    pub store: StoreOptions,
    pub shard: ShardConfig,
    pub lane: LaneConfig,
    pub payments: PaymentsConfig,
    pub coupons: CouponsConfig,
    pub jobs: JobsConfig,
    pub webhooks: WebhooksConfig,
    pub mail: MailConfig,
    pub waiting_rooms: WaitingRoomsConfig,
    pub auth: AuthConfig,
    pub log: LogConfig,
    pub traces: TracesConfig,
}

impl Config {
    /// The address by which clients and other nodes reach this one: `cluster.address`, or where a node alone listens.
    pub fn node_address(&self) -> String {
        if self.cluster.has_peers() {
            self.cluster.address.trim_end_matches('/').to_owned()
        } else {
            format!("{}://{}", self.tls.scheme(), self.grpc.listen)
        }
    }

    /// The configuration as TOML, passwords masked.
    ///
    /// # Errors
    /// None that a loaded configuration can cause.
    pub fn to_toml(&self) -> Result<String, toml::ser::Error> {
        let mut shown = self.clone();
        shown.store.url = self.masked_store_url();
        let (cluster, payments, traces) = (&mut shown.cluster, &mut shown.payments, &mut shown.traces);
        for url in [
            &mut cluster.address,
            &mut payments.toss.base_url,
            &mut payments.stripe.base_url,
            &mut traces.otlp_endpoint,
            &mut shown.mail.smtp_url,
        ] {
            if !url.is_empty() {
                *url = mask_url(url);
            }
        }
        toml::to_string(&shown)
    }
}

#[cfg(test)]
#[path = "config_tests.rs"]
mod tests;
