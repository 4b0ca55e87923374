//! A buyer's access codes. The node checks a code, and a cookie keeps it for the seat map, the checkout and exchanges.

use std::time::Duration;

use data_encoding::BASE64URL_NOPAD;
use earlybird_proto::v1;
use tokio::time::timeout;

use super::promo_code::keep_promo_code;
use crate::answer::Answer;
use crate::catalogue::{list_coming_phases, performance_of};
use crate::cookies::{YEAR_S, hash};
use crate::form::add_query;
use crate::node::{Outcome, require_answer};
use crate::visit::Visit;

/// The cookie keeps the codes of this many performances, which fits its 4 KB.
const KEPT_MAX: usize = 8;
const CODE_CHARS_MAX: usize = 64;
/// The seat map must open while the store does not answer.
const GRADES_TIME_MAX: Duration = Duration::from_millis(500);
/// After these reasons, a kept code is useless. After others, it may work again.
const REFUSALS: [&str; 3] = ["ACCESS_CODE_INVALID", "ACCESS_CODE_USED", "INVALID_FIELD"];

#[derive(Default)]
pub(super) struct Access {
    pub(super) code: String,
    pub(super) is_withdrawn: bool,
}

/// Whether a code can open a presale, an allotment or a ticket type of the performance.
fn takes_codes(performance: &v1::Performance) -> bool {
    performance.phases.iter().any(|phase| !phase.grades.is_empty()) || asks_for_grade(performance)
}

/// False once the presales are over, if nothing else needs a grade.
fn asks_for_grade(performance: &v1::Performance) -> bool {
    list_needed_grades(performance).next().is_some()
}

fn list_needed_grades(performance: &v1::Performance) -> impl Iterator<Item = &String> {
    let of_phases = list_coming_phases(performance).into_iter().flat_map(|phase| &phase.grades);
    let of_allotments = performance.allotments.iter().flat_map(|allotment| &allotment.grades);
    of_phases.chain(of_allotments).chain(performance.ticket_types.iter().flat_map(|kind| &kind.grades))
}

/// Whether a code exists that can still open something. True if the node does not tell.
pub(super) async fn has_useful_codes(visit: &Visit, performance: &v1::Performance) -> bool {
    let is_useful =
        |grade: &String| list_needed_grades(performance).any(|needed| needed.eq_ignore_ascii_case(grade));
    asks_for_grade(performance)
        && match timeout(GRADES_TIME_MAX, visit.shop.catalogue.read_code_grades(&performance.name)).await {
            Ok(Ok(of_codes)) => of_codes.grades.iter().any(is_useful),
            _ => true,
        }
}

/// The code that this browser has for a performance.
#[derive(Default)]
pub(super) struct KeptCode {
    /// Empty for none.
    pub(super) text: String,
    /// The visitor's id that has entered it; may be empty. A personal code works for no other.
    pub(super) redeemer: String,
    /// False for the latest code of another date. That gets one try, so a buyer types a code once for all dates of a
    /// show.
    pub(super) is_own: bool,
}

impl KeptCode {
    pub(super) fn read(visit: &Visit, performance: &v1::Performance) -> Self {
        let codes = read_codes(visit);
        let own = codes.iter().find(|(name, _)| *name == performance.name);
        let code = own.or_else(|| codes.iter().find(|(_, code)| !code.is_empty()));
        let Some((_, text)) = code.filter(|(_, code)| !code.is_empty() && takes_codes(performance)) else {
            return Self::default();
        };
        let redeemer =
            visit.buyers().into_iter().find(|own| visit.cookies.get("redeemer") == Some(&hash(own)));
        Self { text: text.clone(), redeemer: redeemer.unwrap_or_default().to_owned(), is_own: own.is_some() }
    }

    /// Updates the cookie after the node has tried the code for a buyer, in the performance of the path.
    pub(super) fn settle(self, visit: &Visit, buyer: &str, refusal: Option<&str>) -> Access {
        let performance = performance_of(visit.name());
        match refusal {
            _ if self.text.is_empty() => Access::default(),
            None => {
                keep_code(visit, performance, &self.text);
                Access { code: self.text, is_withdrawn: false }
            }
            // The code stays for the id that has entered it.
            Some(_) if !self.redeemer.is_empty() && self.redeemer != buyer => Access::default(),
            Some(reason) if REFUSALS.contains(&reason) => {
                keep_code(visit, performance, "");
                Access { code: String::new(), is_withdrawn: self.is_own }
            }
            Some(_) => {
                Access { code: if self.is_own { self.text } else { String::new() }, is_withdrawn: false }
            }
        }
    }
}

/// The kept code, if it still works for this buyer. Empty otherwise.
pub(in crate::pages) async fn find_working_code(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
) -> Outcome<String> {
    let code = KeptCode::read(visit, performance);
    let mut refusal = None;
    if !code.text.is_empty() {
        refusal = require_answer(redeem(visit, buyer, &code.text).await)?.err().map(|error| error.reason);
    }
    Ok(code.settle(visit, buyer, refusal.as_deref()).code)
}

/// Keeps the code of the form if it is an access code or a promo code. An empty code removes the kept one.
pub(super) async fn enter_code_as(visit: &Visit, buyer: &str) -> Outcome<Answer> {
    let (performance, code) =
        (visit.name(), visit.form.text("code").split_whitespace().collect::<Vec<_>>().join(" "));
    let refusal = match code.chars().count() {
        0 => {
            keep_code(visit, performance, "");
            None
        }
        1..=CODE_CHARS_MAX => match require_answer(apply_access_code(visit, buyer, &code).await)? {
            Err(error)
                if error.reason == "ACCESS_CODE_INVALID"
                    && require_answer(keep_promo_code(visit, buyer, &code).await)?.is_ok() =>
            {
                None
            }
            outcome => outcome.err().map(|error| error.reason),
        },
        _ => Some("INVALID_FIELD".to_owned()),
    };
    let failure = match refusal.as_deref() {
        None => "",
        Some("INVALID_FIELD") => "ACCESS_CODE_INVALID",
        Some("LIMIT_REACHED") => "TOO_MANY_CODES",
        Some("") => "FAILED",
        Some(reason) => reason,
    };
    Ok(Answer::go_to(&add_query(&format!("/{performance}"), &[("failure", failure)])))
}

async fn apply_access_code(visit: &Visit, buyer: &str, code: &str) -> Outcome<()> {
    redeem(visit, buyer, code).await.inspect(|()| keep_redeemed_code(visit, buyer, code))
}

/// For the performance in the path.
pub(super) fn keep_redeemed_code(visit: &Visit, buyer: &str, code: &str) {
    keep_code(visit, performance_of(visit.name()), code);
    visit.cookies.set("redeemer", &hash(buyer), YEAR_S);
}

async fn redeem(visit: &Visit, buyer: &str, code: &str) -> Outcome<()> {
    let performance = performance_of(visit.name()).into();
    visit
        .shop
        .node
        .call(v1::RedeemAccessCodeRequest { performance, buyer_id: buyer.into(), code: code.into() })
        .await
        .map(drop)
}

/// The code of each performance, the latest first. An empty code means that the buyer has none for it.
fn read_codes(visit: &Visit) -> Vec<(String, String)> {
    let bytes =
        BASE64URL_NOPAD.decode(visit.cookies.get("codes").unwrap_or_default().as_bytes()).unwrap_or_default();
    String::from_utf8_lossy(&bytes)
        .lines()
        .filter_map(|line| line.split_once(' '))
        .map(|(name, code)| (name.into(), code.into()))
        .collect()
}

fn keep_code(visit: &Visit, performance: &str, code: &str) {
    let others = read_codes(visit)
        .into_iter()
        .filter(|(name, _)| name != performance)
        .map(|(name, code)| format!("{name} {code}"));
    let lines: Vec<String> =
        [format!("{performance} {code}")].into_iter().chain(others).take(KEPT_MAX).collect();
    visit.cookies.set("codes", &BASE64URL_NOPAD.encode(lines.join("\n").as_bytes()), YEAR_S);
}
