//! For the tests of the monitors: what every violation must satisfy.

use crate::primitives::ids::{Change, KeyId, NodeId, OpId, Place, Value, WriteId};
use crate::promise::explain::words;
use crate::promise::{Promise, Violation, Watch};
use crate::scenario::{Intervention, Scenario};
use crate::trace::{Action, Kind, Record};

/// Checks that the evidence of each violation is exact. A monitor that gets only the evidence must find the
/// same violation, including its cause. If any one record is missing, it must not. And the sentence may say
/// only what the evidence shows.
pub(crate) fn assert_sound(violations: &[Violation], trace: &[Record], scenario: &Scenario) {
    for violation in violations {
        let evidence: Vec<Record> = violation
            .evidence
            .iter()
            .map(|seq| trace[seq.index()])
            .collect();
        assert!(
            violation.evidence.is_sorted_by(|a, b| a < b),
            "in order, each once: {violation:?}"
        );
        assert!(violation.evidence.contains(&violation.at), "{violation:?}");
        let flaw = flaw(&evidence, violation, scenario);
        assert_eq!(flaw, None, "{violation:?} {evidence:#?}");
        assert_told_from(&evidence, violation, scenario);
    }
}

/// Why evidence is not exact, or `None` if it is.
pub fn flaw(evidence: &[Record], violation: &Violation, scenario: &Scenario) -> Option<String> {
    if evidence.iter().any(|record| record.seq > violation.at) {
        return Some("something came later".to_owned());
    }
    let mut again = found_again(evidence, violation, scenario);
    // Whether a leader had been replaced is looked up outside the evidence.
    if let Some(again) = &mut again {
        again.causes = violation.causes;
    }
    if again.as_ref() != Some(violation) {
        return Some(format!("alone it gives {again:?}"));
    }
    for (place, record) in evidence.iter().enumerate() {
        let without = without(place, evidence);
        let again = found_again(&without, violation, scenario);
        if again.is_some_and(|again| again.sentence == violation.sentence) {
            return Some(format!("without {record:?} it gives the same"));
        }
    }
    None
}

/// Evidence without one of its records. Siblings are one answer, so all of them are left out together.
fn without(place: usize, evidence: &[Record]) -> Vec<Record> {
    let belongs = |(other, record): &(usize, &Record)| {
        *other == place || is_one_answer(record, &evidence[place])
    };
    let rest = evidence.iter().enumerate();
    rest.filter(|other| !belongs(other))
        .map(|(_, record)| *record)
        .collect()
}

/// What a new monitor finds at the same record if it gets only these records.
fn found_again(
    records: &[Record],
    violation: &Violation,
    scenario: &Scenario,
) -> Option<Violation> {
    let mut watch = Watch::new(scenario);
    watch.observe(records, scenario);
    let mut found = watch.violations().iter();
    found
        .find(|found| (found.promise, found.at) == (violation.promise, violation.at))
        .cloned()
}

/// Whether both records show values of the same key to the same read.
pub(crate) fn is_one_answer(one: &Record, other: &Record) -> bool {
    matches!((one.kind, other.kind), (Kind::Saw { op, key, .. }, Kind::Saw { op: of, key: same, .. })
        if (op, key) == (of, same))
}

/// Checks that every name and number in the title and the sentence occurs in the evidence. A time may also be
/// the difference of two times.
fn assert_told_from(evidence: &[Record], violation: &Violation, scenario: &Scenario) {
    let mut known = Known::of(evidence, scenario);
    if violation.promise == Promise::BoundedStaleness {
        known.budgets(scenario);
    }
    // The sizes of quorums come from the scenario.
    if violation.sentence.contains("W + R") {
        known
            .numbers
            .extend((1..=scenario.structure.copies).map(|it| it.to_string()));
    }
    let names = &scenario.names;
    for text in [&violation.title, &violation.sentence] {
        assert!(!text.is_empty(), "{violation:?}");
        let mut text = text.clone();
        for name in known.names.iter().filter(|name| name.contains(' ')) {
            text = text.replace(name, "");
        }
        let is_edge = |c: char| c != '#' && !c.is_alphanumeric();
        let tokens: Vec<&str> = text
            .split(|c: char| c.is_whitespace() || c == '’')
            .map(|token| token.trim_matches(is_edge))
            .filter(|token| !token.is_empty())
            .collect();
        for (place, token) in tokens.iter().enumerate() {
            let told = if names
                .nodes
                .iter()
                .chain(&names.clients)
                .chain(&names.keys)
                .any(|name| name == token)
            {
                known.names.iter().any(|name| name == token)
            } else if token.starts_with('#') {
                known.chips.iter().any(|chip| chip == token)
            } else if token.starts_with(|c: char| c.is_ascii_digit()) {
                match tokens.get(place + 1) {
                    Some(unit @ (&"ms" | &"s")) => known.spans.contains(&format!("{token} {unit}")),
                    _ => known.numbers.iter().any(|number| number == token),
                }
            } else {
                true
            };
            assert!(
                told,
                "“{token}” isn't in the evidence of: {text}\n{evidence:#?}"
            );
        }
    }
}

/// The names and numbers that the evidence allows.
#[derive(Default)]
struct Known {
    names: Vec<String>,
    chips: Vec<String>,
    numbers: Vec<String>,
    spans: Vec<String>,
}

impl Known {
    fn of(evidence: &[Record], scenario: &Scenario) -> Self {
        let mut known = Known::default();
        let mut moments = Vec::new();
        for record in evidence {
            moments.push(record.at.0);
            match record.kind {
                Kind::Invoked { op, action } => {
                    known.client(op, scenario);
                    match action {
                        Action::Write { write, key, change } => {
                            known.chip(write);
                            known.key(key, scenario);
                            match change {
                                Change::Set(value) => known.value(value, scenario),
                                Change::Add(by) => {
                                    known.numbers.push(by.unsigned_abs().to_string())
                                }
                                Change::Insert(_) | Change::Remove(_) | Change::Call(_) => {}
                            }
                        }
                        Action::Read { keys } => {
                            keys.iter().for_each(|key| known.key(key, scenario))
                        }
                    }
                }
                Kind::Saw {
                    op,
                    key,
                    from: node,
                    held,
                }
                | Kind::Served {
                    op,
                    key,
                    node,
                    held,
                } => {
                    known.client(op, scenario);
                    known.node(node, scenario);
                    known.key(key, scenario);
                    known.value(held.value, scenario);
                    held.write.into_iter().for_each(|write| known.chip(write));
                }
                Kind::Ended { op, .. } => known.client(op, scenario),
                Kind::Recognised { earlier, .. } => known.chip(earlier),
                Kind::Sent {
                    from,
                    to,
                    carries,
                    arrives,
                    ..
                } => {
                    for place in [from, to] {
                        if let Place::Node(node) = place {
                            known.node(node, scenario);
                        }
                    }
                    carries
                        .write
                        .into_iter()
                        .for_each(|write| known.chip(write));
                    moments.extend(arrives.map(|at| at.0));
                }
                Kind::Appended { node, write, .. }
                | Kind::Persisted { node, write, .. }
                | Kind::Discarded { node, write, .. } => {
                    known.node(node, scenario);
                    write.into_iter().for_each(|write| known.chip(write));
                }
                Kind::Stored { node, write, .. } | Kind::TombstoneGone { node, write, .. } => {
                    known.node(node, scenario);
                    known.chip(write);
                }
                Kind::Acknowledged {
                    node,
                    op,
                    write,
                    epoch,
                    ..
                } => {
                    known.node(node, scenario);
                    known.client(op, scenario);
                    known.chip(write);
                    known.numbers.push(epoch.to_string());
                }
                Kind::Promoted { node, epoch, .. } => {
                    known.node(node, scenario);
                    known.numbers.push(epoch.to_string());
                }
                Kind::Delayed { ends } => moments.push(ends.0),
                Kind::Rested { since } => moments.push(since.0),
                Kind::Restored { node, as_of } => {
                    known.node(node, scenario);
                    moments.push(as_of.0);
                }
                Kind::Skewed { node, by_us } => {
                    known.node(node, scenario);
                    let by = words::duration(by_us.unsigned_abs()).to_string();
                    known.spans.push(by);
                }
                Kind::Conflict {
                    node, there, came, ..
                } => {
                    known.node(node, scenario);
                    [there, came]
                        .into_iter()
                        .for_each(|write| known.chip(write));
                }
                Kind::HintKept {
                    node, home, write, ..
                }
                | Kind::HintGone {
                    node, home, write, ..
                } => {
                    known.node(node, scenario);
                    known.node(home, scenario);
                    known.chip(write);
                }
                Kind::Crashed { node, .. }
                | Kind::Restarted { node }
                | Kind::Paused { node }
                | Kind::Resumed { node } => known.node(node, scenario),
                _ => {}
            }
        }
        for earlier in moments.iter().chain([&0]) {
            known.spans.extend(
                moments
                    .iter()
                    .map(|later| words::duration(later.saturating_sub(*earlier)).to_string()),
            );
        }
        known
    }

    /// Adds the names and limits of read paths, which come from the scenario.
    fn budgets(&mut self, scenario: &Scenario) {
        let set = scenario
            .script
            .iter()
            .filter_map(|entry| match &entry.intervention {
                Intervention::Set(settings) => Some(settings.as_ref()),
                _ => None,
            });
        for path in set.chain([&scenario.settings]).flat_map(|set| &set.paths) {
            self.names.push(path.name.clone());
            let spans = path.max_us.map(|us| words::duration(us).to_string());
            self.spans.extend(spans);
            let entries = path.max_entries.map(|entries| entries.to_string());
            self.numbers.extend(entries);
        }
    }

    fn client(&mut self, op: OpId, scenario: &Scenario) {
        self.names.push(scenario.names.client(op.client).to_owned());
    }

    fn node(&mut self, node: NodeId, scenario: &Scenario) {
        self.names.push(scenario.names.node(node).to_owned());
    }

    fn key(&mut self, key: KeyId, scenario: &Scenario) {
        self.names.push(scenario.names.key(key).to_owned());
    }

    fn value(&mut self, value: Value, scenario: &Scenario) {
        let words = scenario.names.value(value);
        // A text may have numbers in it, as "7 Oak Lane" has.
        if words.contains(' ') {
            self.names.push(words)
        } else {
            self.numbers.push(words)
        }
    }

    fn chip(&mut self, write: WriteId) {
        self.chips.push(words::write_label(write).to_string());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::primitives::ids::Held;
    use crate::promise::tests::histories::*;

    #[test]
    fn a_record_too_many_or_too_few_is_a_flaw() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let write = history.at(10).writes(ALICE, BALANCE);
        history.appends(L, F1, write, Some(900));
        history.gets_ack(write);
        history.at(20).wrote(BOB, PHOTO);
        history.at(30).read(ALICE, BALANCE, F1, Held::default());
        let violation = history.violation(Promise::ReadYourWrites);
        let flaw_of = |seqs: &[crate::trace::Seq]| {
            let evidence: Vec<Record> = seqs.iter().map(|seq| history.trace[seq.index()]).collect();
            let violation = Violation {
                evidence: seqs.to_vec(),
                ..violation.clone()
            };
            flaw(&evidence, &violation, &history.scenario)
        };
        assert_eq!(flaw_of(&violation.evidence), None);
        for place in 0..violation.evidence.len() {
            let mut few = violation.evidence.clone();
            few.remove(place);
            assert!(flaw_of(&few).is_some(), "without {place}");
        }
        for record in &history.trace {
            let mut many = violation.evidence.clone();
            many.push(record.seq);
            many.sort();
            many.dedup();
            let is_more = many.len() > violation.evidence.len();
            assert_eq!(flaw_of(&many).is_some(), is_more, "{record:?}");
        }
    }
}
