//! A buyer's access codes. The node checks a code, and a cookie keeps it for the seat map, the checkout and exchanges.

use std::time::Duration;

use data_encoding::BASE64URL_NOPAD;
use earlybird_proto::v1;
use tokio::time::timeout;

use super::coupons::keep_promo_code;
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
    /// That of the code, or else of the member.
    pub(super) grade: String,
    pub(super) is_withdrawn: bool,
}

/// Whether a code can open a presale, an allotment or a ticket type of the performance.
pub(super) fn takes_codes(performance: &v1::Performance) -> bool {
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

pub(super) async fn find_access(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
) -> Outcome<Access> {
    if !takes_codes(performance) {
        return Ok(Access::default());
    }
    let mut access = check_kept_code(visit, buyer, &performance.name).await?;
    if access.grade.is_empty() && buyer != visit.guest && asks_for_grade(performance) {
        access.grade = read_grade(visit, buyer).await?;
    }
    Ok(access)
}

/// Empty for a buyer who is no member.
pub(super) async fn read_grade(visit: &Visit, buyer: &str) -> Outcome<String> {
    let member = visit.shop.node.ask(v1::GetMemberRequest { member_id: buyer.into() }).await?;
    Ok(member.map(|member| member.grade).unwrap_or_default())
}

/// Whether this browser has a code for the performance that this id has entered. A personal code works for no other.
pub(super) fn has_entered_code(visit: &Visit, buyer: &str, performance: &v1::Performance) -> bool {
    let codes = read_codes(visit);
    takes_codes(performance)
        && visit.cookies.get("redeemer") == Some(&hash(buyer))
        && codes.iter().any(|(_, code)| !code.is_empty())
        && !codes.contains(&(performance.name.clone(), String::new()))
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

/// Redeems and keeps a code for the performance in the path.
pub(super) async fn apply_access_code(visit: &Visit, buyer: &str, code: &str) -> Outcome<()> {
    let performance = performance_of(visit.name());
    redeem(visit, buyer, performance, code).await?;
    keep_code(visit, performance, code);
    visit.cookies.set("redeemer", &hash(buyer), YEAR_S);
    Ok(())
}

/// The code may have been revoked. A performance without an entry gets one try with the latest code, so a buyer types a code once for all
/// dates of a show.
async fn check_kept_code(visit: &Visit, buyer: &str, performance: &str) -> Outcome<Access> {
    let codes = read_codes(visit);
    let own = codes.iter().find(|(name, _)| name == performance);
    let Some((_, code)) =
        own.or_else(|| codes.iter().find(|(_, code)| !code.is_empty())).filter(|(_, code)| !code.is_empty())
    else {
        return Ok(Access::default());
    };
    Ok(match require_answer(redeem(visit, buyer, performance, code).await)? {
        Ok(grade) => {
            keep_code(visit, performance, code);
            Access { code: code.clone(), grade, is_withdrawn: false }
        }
        // The code stays for the id that has entered it.
        Err(_)
            if visit
                .buyers()
                .iter()
                .any(|own| *own != buyer && visit.cookies.get("redeemer") == Some(&hash(own))) =>
        {
            Access::default()
        }
        Err(error) if REFUSALS.contains(&error.reason.as_str()) => {
            keep_code(visit, performance, "");
            Access { is_withdrawn: own.is_some(), ..Access::default() }
        }
        Err(_) => Access { code: own.map(|(_, code)| code.clone()).unwrap_or_default(), ..Access::default() },
    })
}

async fn redeem(visit: &Visit, buyer: &str, performance: &str, code: &str) -> Outcome<String> {
    let request = v1::RedeemAccessCodeRequest {
        performance: performance.into(),
        buyer_id: buyer.into(),
        code: code.into(),
    };
    Ok(visit.shop.node.call(request).await?.grade)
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
