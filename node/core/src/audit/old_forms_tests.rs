//! The audit judges an entry by the rules of its format.

use earlybird_engine::*;
use earlybird_persistence as store;
use earlybird_persistence::StateHash;

use super::script_for_tests::*;
use crate::audit::journal::finish_replay;
use crate::audit::replay::Replay;
use crate::audit::rule::Rule;

/// Gives an entry of the script another format.
fn relabel(script: &mut Script, index: usize, form: Form) {
    script.records[index] = record(&Entry { form, ..entry_of(script, index) }, 1);
}

/// Asserts that the last entry is clean in the format before `first`, and breaks the rule in `first`.
#[track_caller]
fn assert_rule_begins_with(first: Form, rule: Rule, script: &mut Script) {
    let last = script.records.len() - 1;
    relabel(script, last, first);
    let found = violations(finish_replay(script.replay(), None));
    assert!(found.iter().any(|(broken, _)| *broken == rule), "{found:?}");
    relabel(script, last, Form::new(first.number() - 1).expect("an older format"));
    script.assert_clean();
}

fn terms_changed(change: impl FnOnce(&mut Settings)) -> Event {
    let mut settings = Settings::clone(&settings());
    change(&mut settings);
    let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
    Event::TermsChanged { terms: Box::new(terms) }
}

#[test]
fn late_sale_keeps_the_buyers_limit_from_format_4_on() {
    let mut script = Script::new();
    script.hold("ann", &[1]).entry([begun(1, 1, 100)]).pass(1_000).entry([declined(1, true)]);
    script.hold("ann", &[3, 4]).entry([Event::LateSold { order: OrderId(1), receipt: Receipt::default() }]);
    assert_rule_begins_with(Form::V4, Rule::Limits, &mut script);
}

#[test]
fn buyers_refunds_close_from_format_4_on() {
    let mut script = Script::new();
    script.entry([terms_changed(|settings| settings.refunds.closes_at = Some(Timestamp(BEGINNING + 100)))]);
    script.buy("ann", &[1], 1).pass(100).entry([refund_of(1, 1, &[1], (90, 10), RefundReason::Buyer)]);
    assert_rule_begins_with(Form::V4, Rule::Money, &mut script);
}

#[test]
fn returned_seats_rest_and_are_drawn_for_from_format_4_on() {
    let rests = ReturnPolicy { rest_ms_min: Millis(500), rest_ms_max: Millis(500), is_drawn: false };
    let draws = ReturnPolicy { is_drawn: true, ..ReturnPolicy::default() };
    for (returns, rule) in [(rests, Rule::HoldInTime), (draws, Rule::JoinOrder)] {
        let mut script = Script::new();
        script.entry([terms_changed(|settings| settings.returns = returns)]).hold("ann", &[1]).join("ben", 1);
        let offer = script.offered("ben", 1);
        assert_rule_begins_with(Form::V4, rule, script.entry([released(1), offer]));
    }
}

#[test]
fn request_of_format_6_is_known_again_by_its_hash() {
    let mut script = Script::new();
    let (first, second) = (script.held("ann", &[1]), script.held("ann", &[2]));
    script.request(7, [first]).request(7, [second]);
    relabel(&mut script, 0, Form::V6);
    let request = Some(RequestStamp { id: RequestId([7; 16]).hashed(), fingerprint: 0 });
    script.records[1] = record(&Entry { request, ..entry_of(&script, 1) }, 1);
    script.assert_violates(Rule::OneEffect, 1, "had an effect before");
}

#[test]
fn offers_end_with_the_sale_from_format_9_on() {
    let mut script = Script::new();
    script.entry([terms_changed(|settings| settings.phases[0].closes_at = Timestamp(BEGINNING + 100))]);
    script.hold("ann", &[1]).join("ben", 1).pass(100);
    let offer = script.offered("ben", 1);
    assert_rule_begins_with(Form::V9, Rule::NobodyPassedOver, script.entry([released(1), offer]));
}

#[test]
fn admission_follows_a_postponed_opening_from_format_10_on() {
    let opening = |opens_at| {
        terms_changed(|settings| {
            settings.extension.get_or_insert_default().waiting_rooms.insert(0, "fans".into());
            settings.phases[0].opens_at = Timestamp(opens_at);
        })
    };
    let deadline = Timestamp(BEGINNING + 500);
    let mut script = Script::new();
    script.entry([opening(0)]).entry([Event::Admitted {
        buyer: "ann".into(),
        room: "fans".into(),
        deadline,
    }]);
    script.entry([opening(BEGINNING + 5_000)]).pass(5_000).hold("ann", &[1]).assert_clean();
    relabel(&mut script, 2, Form::V9);
    script.assert_violates(Rule::Admissions, 1, "ann has no valid admission");
}

/// An older release hashed a snapshot of format 4, which this one cannot encode.
#[test]
fn state_hashes_are_compared_after_entries_of_every_format_but_4() {
    for form in (Form::OLDEST.number()..).map_while(Form::new) {
        let mut script = Script::new();
        relabel(script.hold("ann", &[1]), 0, form);
        let snapshot = encode_snapshot(&script.replay().engine.expect("the entry is sound").snapshot());
        for (body, is_clean) in [(&snapshot[..], true), (b"\x04other", form == Form::V4)] {
            let mut replay = Replay::new(&layout(10), &settings(), Millis(200), 1, u64::MAX);
            replay.expect_states(vec![(store::Sequence(1), StateHash::new(body, "1.2.3"))]);
            assert!(replay.replay_record(&script.records[0]).is_continue());
            assert_eq!(violations(finish_replay(replay, None)).is_empty(), is_clean, "{form:?}");
        }
    }
}
