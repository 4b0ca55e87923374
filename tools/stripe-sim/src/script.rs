//! Outcomes on demand, in the id of a confirmation token: `ctoken_sim.`, then steps with dots between them, then any other text.
//!
//! | step | effect |
//! |---|---|
//! | `decline` | The card is declined. |
//! | `incorrect_cvc`, `expired_card`, `insufficient_funds` | It is declined with that code. |
//! | `foreign` | The token is of another account or mode. |
//! | `method-klarna` | It is paid with that method, and not by card. |
//! | `refund-held-500` | Each refund waits 500 ms for funds. |
//! | `action` | It needs 3-D Secure. `redirect` is the same, but needs a `return_url`. |
//! | `completes-500`, `fails-500` | It needs an action, which the buyer completes or fails after 500 ms. |
//! | `completes-at-cancel` | It needs an action, which the buyer completes just before a cancellation arrives. |
//! | `processing-500` | It is `processing` for 500 ms, and then succeeds. |
//! | `pays-cancelled-500` | The confirmation gets a 500 and stays open. It succeeds 500 ms after its cancellation. |
//! | `dispute` | It is disputed at once. |
//! | `refund-refused` | Its refunds are refused. |
//! | `refund-fails-500` | Its first refund succeeds, and fails 500 ms later. |
//! | `delay-500` | Every call takes 500 ms. |
//! | `confirm-error` | The first confirmation has a fault. Other calls are `create`, `cancel`, `refund` and `read`. |
//!
//! The faults are `error`, `silent` and `reset`, each without an effect or with `-done`, and `error-late`, whose effect comes a second after
//! the 500. `-3` behind a fault repeats it three times.

use std::time::Duration;

use provider_sim::ChanceFault;

const START: &str = "ctoken_sim.";
const TIME_MS_MAX: u64 = 600_000;

/// The steps of a token.
#[derive(Clone, Copy)]
pub(crate) struct Script<'t>(&'t str);

/// A fault of one call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CallFault {
    pub(crate) kind: ChanceFault,
    /// How long after its 500 the request is carried out.
    pub(crate) lateness: Duration,
}

impl<'t> Script<'t> {
    pub(crate) fn of_token(token: &'t str) -> Self {
        Self(token.strip_prefix(START).unwrap_or_default())
    }

    /// The token of one of Stripe's test payment methods; none for one that is not simulated.
    pub(crate) fn name_token(payment_method: &str, number: u64) -> Option<String> {
        let step = match payment_method {
            "pm_card_visa" | "pm_card_mastercard" | "pm_card_bypassPending" => "card",
            "pm_card_chargeDeclined" | "pm_card_visa_chargeDeclined" => "decline",
            "pm_card_authenticationRequired" | "pm_card_threeDSecure2Required" => "action",
            "pm_card_createDispute" => "dispute",
            "pm_card_refundFail" => "refund-fails-500",
            _ => return None,
        };
        Some(format!("{START}{step}.{number}"))
    }

    pub(crate) fn has(self, step: &str) -> bool {
        self.0.split('.').any(|known| known == step)
    }

    pub(crate) fn find_method(self) -> &'t str {
        self.0.split('.').find_map(|step| step.strip_prefix("method-")).unwrap_or("card")
    }

    /// The time of a step such as `delay-500`.
    pub(crate) fn find_time(self, step: &str) -> Option<Duration> {
        let parse = |known: &str| known.strip_prefix(step)?.strip_prefix('-')?.parse().ok();
        self.0.split('.').find_map(parse).map(|time_ms: u64| Duration::from_millis(time_ms.min(TIME_MS_MAX)))
    }

    /// The fault of a call after so many others of its kind.
    pub(crate) fn find_fault(self, call: &str, calls_before: u32) -> Option<CallFault> {
        let mut calls_left = calls_before;
        for step in self.0.split('.').filter_map(|step| step.strip_prefix(call)?.strip_prefix('-')) {
            let counted = step.rsplit_once('-').and_then(|(name, times)| Some((name, times.parse().ok()?)));
            let (name, times) = counted.unwrap_or((step, 1));
            let kind = match name {
                "error" => ChanceFault::Error,
                "error-done" | "error-late" => ChanceFault::ErrorDone,
                "silent" => ChanceFault::Silent,
                "silent-done" => ChanceFault::SilentDone,
                "reset" => ChanceFault::Reset,
                "reset-done" => ChanceFault::ResetDone,
                _ => continue,
            };
            if calls_left < times {
                return Some(CallFault {
                    kind,
                    lateness: Duration::from_secs((name == "error-late").into()),
                });
            }
            calls_left -= times;
        }
        None
    }
}
