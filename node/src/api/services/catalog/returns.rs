//! The return policy of a performance: what becomes of seats that come back.

use earlybird_engine::{Millis, ReturnPolicy};
use earlybird_proto::v1;

use crate::api::wire::time::{parse_span, wire_span};
use crate::api::wire::violations::Violations;

/// Nobody can end a rest, so one that was set too long by mistake must end soon enough by itself.
const REST_MAX: Millis = Millis(3_600_000);

/// Checks the return policy of a performance. Without it, seats that come back are offered at once, to the first in their own queue.
pub(super) fn check_return_policy(wire: Option<&v1::ReturnPolicy>, wrong: &mut Violations) -> ReturnPolicy {
    let Some(wire) = wire else { return ReturnPolicy::default() };
    let mut read = |name: &str, given: Option<&prost_types::Duration>| {
        let Some(given) = given else { return Millis(0) };
        let span = parse_span(given, Millis(0), REST_MAX, "0 seconds to 1 hour");
        wrong.check_value(format!("performance.return_policy.{name}"), span).unwrap_or_default()
    };
    let rest_ms_min = read("rest_min", wire.rest_min.as_ref());
    let rest_ms_max = read("rest_max", wire.rest_max.as_ref());
    if rest_ms_max < rest_ms_min {
        wrong.add("performance.return_policy.rest_max", "must not be less than rest_min");
    }
    ReturnPolicy { rest_ms_min, rest_ms_max, is_drawn: wire.draw }
}

pub(super) fn wire_return_policy(policy: ReturnPolicy) -> Option<v1::ReturnPolicy> {
    let ReturnPolicy { rest_ms_min, rest_ms_max, is_drawn: draw } = policy;
    let (rest_min, rest_max) = (Some(wire_span(rest_ms_min)), Some(wire_span(rest_ms_max)));
    (policy != ReturnPolicy::default()).then_some(v1::ReturnPolicy { rest_min, rest_max, draw })
}

#[cfg(test)]
mod tests {
    use earlybird_proto::Reason;

    use super::*;
    use crate::api::errors::Problem;

    fn policy(seconds: [i64; 2], draw: bool) -> v1::ReturnPolicy {
        let [rest_min, rest_max] = seconds.map(|seconds| Some(prost_types::Duration { seconds, nanos: 0 }));
        v1::ReturnPolicy { rest_min, rest_max, draw }
    }

    fn read(wire: Option<v1::ReturnPolicy>) -> Result<ReturnPolicy, Problem> {
        let mut wrong = Violations::default();
        let policy = check_return_policy(wire.as_ref(), &mut wrong);
        wrong.into_result(Reason::InvalidPerformance).map(|()| policy)
    }

    #[test]
    fn a_policy_is_shown_as_it_was_given() {
        for given in [None, Some(policy([0, 60], false)), Some(policy([10, 3_600], true))] {
            assert_eq!(wire_return_policy(read(given).expect("it is good")), given);
        }
        for (draw, shown) in [(false, None), (true, Some(policy([0, 0], true)))] {
            let given = Some(v1::ReturnPolicy { draw, ..Default::default() });
            assert_eq!(wire_return_policy(read(given).expect("it is good")), shown);
        }
    }

    #[test]
    fn wrong_bounds_are_named() {
        for (seconds, expected) in [
            ([0, 3_601], "rest_max: must be 0 seconds to 1 hour"),
            ([-1, 60], "rest_min: must be 0 seconds to 1 hour"),
            ([61, 60], "rest_max: must not be less than rest_min"),
        ] {
            let refusal = read(Some(policy(seconds, true))).expect_err(expected);
            let expected = format!("performance.return_policy.{expected}");
            assert!(refusal.message.starts_with(&expected), "{}", refusal.message);
        }
    }
}
