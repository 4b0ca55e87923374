//! The flags of `rush onsale --shop`.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::ensure;
use url::Url;

#[derive(clap::Args, Clone, Debug)]
#[command(next_help_heading = "Website")]
pub struct WebsiteOptions {
    /// Play the buyers as browsers against this shop, which must run with --simulate-payments. --endpoint then only sets up the sale and checks it, and there is no --html.
    #[arg(long, value_name = "URL", conflicts_with_all = ["performance", "mode", "sessions", "send_tick", "timeout", "draw", "dearer_after", "memory_ack", "reduced", "refund", "looks", "html", "no_check"])]
    pub shop: Option<Url>,
    /// Address of rush's mail server, which receives the codes and the tickets. The node's mail.smtp_url must name it.
    #[arg(long, requires = "shop", value_name = "ADDRESS", default_value = "127.0.0.1:2525")]
    pub smtp_listen: SocketAddr,
    /// PEM file with the authority of the website's certificate [default: those of the system].
    #[arg(long, requires = "shop", value_name = "FILE")]
    pub ca_file: Option<PathBuf>,
    /// File that keeps the signed-in buyers for further runs against the same shop.
    #[arg(long, requires = "shop", value_name = "FILE")]
    pub accounts: Option<PathBuf>,
    /// Buyers who are connected at one time, at most. Each needs up to four open files.
    #[arg(long, requires = "shop", value_name = "NUMBER", default_value_t = 4_000, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub connected: u32,
    /// Fraction of checkouts that apply a coupon.
    #[arg(long, requires = "shop", default_value_t = 0.3)]
    pub coupon: f64,
    /// Sell through a waiting room instead of a presale. --compress shortens its tick, and an admission lasts --hold-ttl.
    #[arg(long, requires = "shop")]
    pub room: bool,
    /// The buyers only watch the seat map for --duration divided by --compress, while seven seats change each second.
    #[arg(long, requires = "shop", conflicts_with = "room")]
    pub watch: bool,
    /// Stop the mail server for this long at the opening.
    #[arg(long, requires = "shop", value_name = "DURATION", value_parser = humantime::parse_duration, default_value = "0s")]
    pub mail_outage: Duration,
}

impl WebsiteOptions {
    pub(super) fn validate(&self) -> anyhow::Result<()> {
        ensure!(
            (0.0..=1.0).contains(&self.coupon),
            "--coupon: {} is not a share; 0 to 1 is accepted",
            self.coupon
        );
        ensure!(
            self.shop.as_ref().is_some_and(|url| matches!(url.scheme(), "http" | "https")),
            "--shop: must begin with https:// or http://"
        );
        Ok(())
    }
}
