//! Counts checks and violations by rule.

use strum::VariantArray as _;

use super::report::Check;
use super::rule::Rule;

/// Most violations of a rule that are described. The others are only counted.
const EXAMPLES_MAX: usize = 20;

/// The checks and violations of all rules.
#[derive(Debug)]
pub(super) struct Findings {
    /// The current entry; none before the first and after the last.
    entry: Option<u64>,
    by_rule: [RuleFindings; Rule::VARIANTS.len()],
}

#[derive(Debug, Default)]
struct RuleFindings {
    checked: u64,
    violations: u64,
    examples: Vec<String>,
}

impl Findings {
    pub(super) fn new() -> Self {
        Self { entry: None, by_rule: std::array::from_fn(|_| RuleFindings::default()) }
    }

    /// Adds the number of this entry to the descriptions that follow.
    pub(super) fn at_entry(&mut self, sequence: u64) {
        self.entry = Some(sequence);
    }

    /// Lets the descriptions that follow be about the journal as a whole.
    pub(super) fn after_the_last_entry(&mut self) {
        self.entry = None;
    }

    /// Counts a check, and a violation unless it `holds`. Returns whether it holds.
    pub(super) fn require(&mut self, rule: Rule, holds: bool, what: impl FnOnce() -> String) -> bool {
        let findings = &mut self.by_rule[rule as usize];
        findings.checked += 1;
        if !holds {
            findings.violations += 1;
            if findings.examples.len() < EXAMPLES_MAX {
                findings.examples.push(match self.entry {
                    Some(entry) => format!("entry {entry}: {}", what()),
                    None => what(),
                });
            }
        }
        holds
    }

    pub(super) fn add_violation(&mut self, rule: Rule, what: impl FnOnce() -> String) {
        self.require(rule, false, what);
    }

    pub(super) fn into_checks(self) -> Vec<Check> {
        let check = |(rule, findings): (Rule, RuleFindings)| {
            let (id, description) = rule.id_and_description();
            let RuleFindings { checked, violations, examples } = findings;
            Check { id: id.to_owned(), description: description.to_owned(), checked, violations, examples }
        };
        Rule::VARIANTS.iter().copied().zip(self.by_rule).map(check).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_rule_has_its_own_tally() {
        assert!(Rule::VARIANTS.iter().enumerate().all(|(place, rule)| *rule as usize == place));
    }

    #[test]
    fn violations_are_counted_and_some_are_told() {
        let mut findings = Findings::new();
        findings.require(Rule::OneEffect, true, || "nothing".to_owned());
        for entry in 1..=30 {
            findings.at_entry(entry);
            findings.add_violation(Rule::OneEffect, || "again".to_owned());
        }
        let checks = findings.into_checks();
        let check = checks.iter().find(|check| check.id == "I8").expect("it is a rule");
        assert_eq!((check.checked, check.violations, check.examples.len()), (31, 30, EXAMPLES_MAX));
        assert_eq!(check.examples[0], "entry 1: again");
    }
}
