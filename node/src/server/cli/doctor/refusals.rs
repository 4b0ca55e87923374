//! Reads the running node's metrics for the faults that only real traffic shows.

use earlybird_core::config::Config;

use super::diagnosis::{Diagnosis, limit_time};
use super::websites::fetch_page;

/// Mail that is older has waited through several tries.
const MAIL_WAIT_S_MAX: f64 = 60.0;

pub(super) async fn check_refusals(config: &Config) -> Vec<Diagnosis> {
    let Ok((_, page)) = limit_time(fetch_page(&format!("http://{}/metrics", config.http.listen))).await
    else {
        return Vec::new();
    };
    let read = |name: &str, labels: &str| {
        let value = page
            .lines()
            .find_map(|line| line.strip_prefix(name)?.strip_prefix(labels)?.trim().parse::<f64>().ok());
        value.filter(|value| *value > 0.0)
    };
    let payments = read("earlybird_payments_misconfigured_total", "").map(|count| {
        let text = format!("calls that have failed because of the set-up since the node's start: {count}");
        Diagnosis::warning(
            "payments",
            text,
            "The node's log has the provider's words. The keys of shop and node must be of one account.",
        )
    });
    let webhooks = read("earlybird_webhook_signatures_refused_total", "").map(|count| {
        let diagnose = if read("earlybird_webhooks_total", "{outcome=\"taken\"}").is_some() {
            Diagnosis::warning
        } else {
            Diagnosis::problem
        };
        let text = format!("webhooks with a wrong signature since the node's start: {count}");
        diagnose("payments", text, "Copy the endpoint's signing secret again, and check the clock.")
    });
    let refunds = read("earlybird_payment_differences", "{kind=\"REFUND_AWAITS_FUNDS\"}").map(|count| {
        Diagnosis::problem(
            "payments",
            format!("refunds that wait for funds: {count}"),
            "Top up the sum that this shows: earlybirdctl differences",
        )
    });
    let mail =
        read("earlybird_mail_oldest_seconds", "").filter(|age_s| *age_s > MAIL_WAIT_S_MAX).map(|age_s| {
            Diagnosis::warning(
                "mail",
                format!("the oldest message has waited {age_s:.0} seconds"),
                "Read the server's answer: earlybirdctl mail list --state waiting",
            )
        });
    [payments, webhooks, refunds, mail].into_iter().flatten().collect()
}
