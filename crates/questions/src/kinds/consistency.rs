//! Generates the question "Is this history linearizable, sequential or causal?". The crate `history` checks each random history.
//!
//! A *history* is a few reads and writes by several people. It is drawn with a lane for each person, and a bar for each operation.

use history::{Budget, Consistency, Judge, Report, Verdict};
use text::language::sentences;
use text::{msg, tr};

use super::lanes::{self, DURATION_MIN, END_TIME, Marks, Operation};
use super::{CHOICES, Facts, KEYS, Setting, term};
use crate::rng::Rng;
use crate::{
    AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, QuestionVersion,
    Witness,
};

/// A consistency model, which is also a choice.
struct Model {
    consistency: Consistency,
    choice: &'static str,
    /// The explanation of a history that violates it.
    violation: &'static str,
    lesson: Paragraph,
}

/// The first three choices, from the strongest model. The last choice is [`NOT_CAUSAL`].
const MODELS: [Model; 3] = [
    Model {
        consistency: Consistency::Linearizable,
        choice: msg!("Linearizable"),
        violation: msg!(
            "It is not linearizable. No order of the marked operations fits both their times and their values."
        ),
        lesson: Paragraph::Linearizable,
    },
    Model {
        consistency: Consistency::Sequential,
        choice: msg!("Sequential, not linearizable"),
        violation: msg!(
            "It is not sequential. No order of the marked operations fits both each person’s order and the values."
        ),
        lesson: Paragraph::Sequential,
    },
    Model {
        consistency: Consistency::Causal,
        choice: msg!("Causal, not sequential"),
        violation: msg!(
            "It is not causal. A marked read misses a write that came before it, by what people did and saw."
        ),
        lesson: Paragraph::Causal,
    },
];
const NOT_CAUSAL: &str = msg!("Not even causal");
/// The most operations of one person.
const LANE_MAX: usize = 3;
/// The line of the first operation in the text that [`report`] checks.
const FIRST_LINE: usize = 2;
const TERMS: &[DefinedTerm] = &[
    term(
        msg!(context: "technical term", "Valid order"),
        msg!(
            "Each read returns the last write to its key before it in this order, or 0 if there is none."
        ),
    ),
    term(
        msg!(context: "technical term", "Sequential"),
        msg!("All operations have a valid order that keeps each person’s own order."),
    ),
    term(
        msg!(context: "technical term", "Linearizable"),
        msg!(
            "All operations have a valid order that keeps real time: if a bar ends before another begins, it comes first."
        ),
    ),
    term(
        msg!(context: "technical term", "Causal"),
        msg!(
            "For each person, all writes and that person’s reads have a valid order with causes first. People’s orders may differ."
        ),
    ),
    term(
        msg!(context: "technical term", "Causes"),
        msg!(
            "The causes of an operation are the same person’s earlier operations, the write that it reads, and all their causes."
        ),
    ),
];

pub fn question(version: QuestionVersion, seed: u64, rng: &mut Rng) -> Question {
    // The index of the strongest model that the history will satisfy, or of `NOT_CAUSAL`.
    let correct = rng.below(CHOICES);
    let is_causal = correct < MODELS.len();
    // The size is drawn before the history, so that it says nothing about the answer.
    let (people, count, keys) = match version {
        QuestionVersion::One => (rng.between(2, 3), rng.between(5, 6), rng.between(1, 2)),
        QuestionVersion::Two | QuestionVersion::Three => (3, 6, rng.between(1, 2)),
    };
    let operations = rng.retry(|rng| {
        let ops = random_history(rng, people, count, keys)?;
        // Since version 2, no single lane may give the answer away, and "not causal" must hold by every textbook's definition.
        let is_fair = version == QuestionVersion::One
            || (!has_backward_read(&ops) && (is_causal || misses_a_cause(&ops)));
        (is_fair && fits_choice(&ops, correct)).then_some(ops)
    });
    // Each choice gets an explanation. A choice before the correct one is a stronger model, which the history violates.
    let texts = MODELS.iter().map(|model| model.choice).chain([NOT_CAUSAL]);
    let choices = texts.enumerate().map(|(choice, text)| AnswerChoice {
        words: tr(text).to_owned(),
        evidence: if choice < correct || !is_causal {
            why_violated(&operations, choice.min(MODELS.len() - 1))
        } else if choice == correct && correct > 0 {
            why_strongest(&operations, correct)
        } else {
            why_satisfied(&operations, correct)
        },
    });
    let start = match keys {
        1 => tr!("x starts at 0."),
        _ => tr!("x and y start at 0."),
    };
    Question {
        kind: QuestionKind::Consistency,
        seed,
        ask: tr!("How consistent is this history?"),
        given: sentences(&[
            start,
            tr!("“x = 1” is a write. A bar lasts from a request to its answer."),
        ]),
        picture: lanes::timeline(&operations, Marks::Nothing),
        choices: choices.collect(),
        key: correct,
        terms: TERMS,
        facts: Facts(Setting::Consistency { operations }),
    }
}

/// A history of `count` operations, sorted by their start. `None` if it would make a poor question.
fn random_history(
    rng: &mut Rng,
    people: usize,
    count: usize,
    keys: usize,
) -> Option<Vec<Operation>> {
    let mut lengths = vec![1; people];
    for _ in people..count {
        lengths[rng.below(people)] += 1;
    }
    if lengths.iter().any(|length| *length > LANE_MAX) {
        return None;
    }
    let mut ops = Vec::new();
    for (person, length) in lengths.into_iter().enumerate() {
        for (begins, ends) in random_intervals(rng, length) {
            ops.push(Operation {
                person,
                writes: false,
                key: rng.choose(&KEYS[..keys]),
                value: 0,
                begins,
                ends,
            });
        }
    }
    ops.sort_by_key(|op| op.begins);
    // Some operations become the writes of 1, 2, …, and the others read a random value.
    let write_count = rng.between(2, count / 2);
    let mut indices = rng.sample(&Vec::from_iter(0..count), write_count);
    indices.sort_unstable();
    for (value, index) in (1..).zip(indices) {
        (ops[index].writes, ops[index].value) = (true, value);
    }
    let writes = Vec::from_iter(ops.iter().copied().filter(|op| op.writes));
    for read in ops.iter_mut().filter(|op| !op.writes) {
        // No real store returns a value before somebody begins to write it.
        let begun = (writes.iter()).filter(|op| op.key == read.key && op.begins < read.ends);
        read.value = rng.choose(&Vec::from_iter(begun.map(|write| write.value).chain([0])));
    }
    let has = |key: char, writes: bool| ops.iter().any(|op| (op.key, op.writes) == (key, writes));
    let any_two = |holds: fn(&Operation, &Operation) -> bool| {
        ops.iter().any(|a| ops.iter().any(|b| holds(a, b)))
    };
    let is_interesting = KEYS[..keys].iter().all(|key| has(*key, true) && has(*key, false))
        && any_two(|a, b| a.writes && b.writes && a.person != b.person)
        && any_two(|write, read| write.writes && !read.writes && write.value == read.value)
        && any_two(|write, read| {
            let overlap = write.begins < read.ends && read.begins < write.ends;
            write.writes && !read.writes && write.key == read.key && overlap
        })
        // The eye can't tell whether bars that touch overlap.
        && !any_two(|a, b| a.ends == b.begins);
    is_interesting.then_some(ops)
}

/// The start and end of each of `count` operations of one person, at least one unit apart.
fn random_intervals(rng: &mut Rng, count: usize) -> Vec<(usize, usize)> {
    let available = END_TIME + 1 - count;
    let longest = (available / count).min(END_TIME / 2);
    let durations = Vec::from_iter((0..count).map(|_| rng.between(DURATION_MIN, longest)));
    let slack = available - durations.iter().sum::<usize>();
    let mut delays = Vec::from_iter((0..count).map(|_| rng.between(0, slack)));
    delays.sort_unstable();
    let mut earliest = 0;
    let intervals = durations.into_iter().zip(delays).map(|(duration, delay)| {
        let begins = earliest + delay;
        earliest += duration + 1;
        (begins, begins + duration)
    });
    intervals.collect()
}

/// Checks a history against one model.
fn report(operations: &[Operation], model: Consistency) -> Report {
    let mut text = String::from("{\"initial\":{\"x\":0,\"y\":0}}\n");
    for op in operations {
        let kind = if op.writes { "write" } else { "read" };
        text += &format!(
            "{{\"session\":{},\"op\":\"{kind}\",\"key\":\"{}\",\"value\":{},\"invoke\":{},\"return\":{}}}\n",
            op.person, op.key, op.value, op.begins, op.ends
        );
    }
    let history = history::read(text.as_bytes()).expect("the text is a history");
    Judge::new(&history, Budget::default()).report_on(&[model])
}

fn violates(operations: &[Operation], model: Consistency) -> bool {
    let report = report(operations, model);
    matches!(report.on(model).verdict(), Verdict::No(_))
}

/// Whether the history fits this choice: it is the index of the strongest of [`MODELS`] that holds, or their count if none does.
pub(super) fn fits_choice(operations: &[Operation], choice: usize) -> bool {
    let stronger = MODELS[..choice].last();
    stronger.is_none_or(|model| violates(operations, model.consistency))
        && match MODELS.get(choice) {
            Some(model) => !violates(operations, model.consistency),
            // Books differ on what "causal" means. If the answer denies it, none of them may grant it.
            None => violates(operations, Consistency::CausalConvergent),
        }
}

/// Whether a person reads a value that they have already seen replaced. Then one lane shows that the history is not causal,
/// while every other answer takes a look at several.
fn has_backward_read(ops: &[Operation]) -> bool {
    ops.iter().enumerate().any(|(index, read)| {
        let earlier = ops[..index]
            .iter()
            .filter(|op| (op.person, op.key) == (read.person, read.key));
        let values = [0].into_iter().chain(earlier.map(|op| op.value));
        values
            .skip_while(|value| *value != read.value)
            .any(|value| value != read.value)
    })
}

/// Whether a read returns a value that one of its causes has replaced. Even the weakest definition of "causal" forbids that.
fn misses_a_cause(ops: &[Operation]) -> bool {
    let causes = causes(ops);
    let writes_before = |effect: usize| {
        let (causes, key) = (causes[effect], ops[effect].key);
        (0..ops.len()).filter(move |cause| {
            causes & (1 << cause) != 0 && ops[*cause].writes && ops[*cause].key == key
        })
    };
    let mut reads = (0..ops.len()).filter(|index| !ops[*index].writes);
    reads.any(|read| {
        let value = ops[read].value;
        let replaces = |newer| writes_before(newer).any(|older| ops[older].value == value);
        writes_before(read).any(|newer| value == 0 || replaces(newer))
    })
}

/// A minimal set of operations that violates a model. Unlike the proof in a report, it includes the write of each value that
/// it reads, so that a student can follow it.
fn witness(ops: &[Operation], model: Consistency) -> Vec<usize> {
    let mut witness = Vec::from_iter(0..ops.len());
    // A write can be removed only after its readers.
    let mut candidates = witness.clone();
    candidates.sort_by_key(|index| ops[*index].writes);
    for index in candidates {
        let remaining = witness.iter().filter(|kept| **kept != index);
        let rest = Vec::from_iter(remaining.map(|kept| ops[*kept]));
        let is_read = ops[index].writes && rest.iter().any(|op| op.value == ops[index].value);
        if !is_read && violates(&rest, model) {
            witness.retain(|kept| *kept != index);
        }
    }
    witness
}

fn why_violated(operations: &[Operation], choice: usize) -> Evidence {
    let model = &MODELS[choice];
    let witness = witness(operations, model.consistency);
    Evidence {
        words: tr(model.violation).to_owned(),
        picture: lanes::timeline(operations, Marks::Witness(&witness)),
        proof: Some(Witness::Witness(witness)),
        asked: None,
        lesson: model.lesson,
    }
}

/// Why a history satisfies this model, and why it violates the next stronger one.
fn why_strongest(operations: &[Operation], choice: usize) -> Evidence {
    let satisfied = why_satisfied(operations, choice);
    let violated = why_violated(operations, choice - 1);
    Evidence {
        words: sentences(&[&violated.words, &satisfied.words]),
        asked: Some(violated.picture),
        ..satisfied
    }
}

fn why_satisfied(operations: &[Operation], choice: usize) -> Evidence {
    let (model, lesson) = (MODELS[choice].consistency, MODELS[choice].lesson);
    let order = || {
        let report = report(operations, model);
        let lines = report.on(model).order();
        let lines = lines.expect("a kept model has its order");
        Vec::from_iter(lines.iter().map(|line| *line as usize - FIRST_LINE))
    };
    let (text, picture, orders) = match model {
        Consistency::Linearizable => (
            tr!(
                "It is linearizable. Each operation can take effect at its number, within its bar."
            ),
            lanes::timeline(operations, Marks::Linearization(&order())),
            vec![order()],
        ),
        Consistency::Sequential => (
            tr!(
                "It is sequential. The numbered order ignores time, keeps each person’s order, and explains every read."
            ),
            lanes::timeline(operations, Marks::Order(&order())),
            vec![order()],
        ),
        _ => {
            let views = views(operations);
            (
                tr!(
                    "It is causal. People may see the writes in different orders, if causes come first."
                ),
                lanes::views_picture(operations, &views),
                views.into_iter().map(|(_, order)| order).collect(),
            )
        }
    };
    Evidence {
        words: text.to_owned(),
        picture,
        proof: Some(Witness::Orders(orders)),
        asked: (model == Consistency::Causal).then(|| lanes::timeline(operations, Marks::Nothing)),
        lesson,
    }
}

/// For each operation, a bit set of those that happened before it: the transitive closure of program order and reads-from.
fn causes(ops: &[Operation]) -> Vec<u32> {
    let mut causes = vec![0_u32; ops.len()];
    for _ in ops {
        for (effect, later) in ops.iter().enumerate() {
            for (cause, earlier) in ops.iter().enumerate() {
                let is_read = earlier.writes && !later.writes && earlier.value == later.value;
                if is_read || (earlier.person == later.person && cause < effect) {
                    causes[effect] |= causes[cause] | (1 << cause);
                }
            }
        }
    }
    causes
}

/// For each person who reads in a causal history: an order of all writes and their own reads that has causes first.
fn views(ops: &[Operation]) -> Vec<(usize, Vec<usize>)> {
    let causes = causes(ops);
    let reads = |person: &usize| ops.iter().any(|op| op.person == *person && !op.writes);
    let views = (0..ops.len()).filter(reads).map(|person| {
        let seen =
            (0..ops.len()).filter(|index| ops[*index].writes || ops[*index].person == person);
        let order = complete_order(ops, &causes, &[], &Vec::from_iter(seen));
        (person, order.expect("the history is causal"))
    });
    views.collect()
}

/// Extends `done` to a valid order with all that are `left`, by backtracking.
fn complete_order(
    ops: &[Operation],
    causes: &[u32],
    done: &[usize],
    left: &[usize],
) -> Option<Vec<usize>> {
    if left.is_empty() {
        return Some(done.to_vec());
    }
    left.iter().find_map(|next| {
        let operation = ops[*next];
        let mut before = done.iter().map(|index| ops[*index]);
        let last_write = before.rfind(|op| op.writes && op.key == operation.key);
        let is_valid =
            operation.writes || operation.value == last_write.map_or(0, |write| write.value);
        let is_ready = left.iter().all(|other| causes[*next] & (1 << other) == 0);
        let rest = Vec::from_iter(left.iter().copied().filter(|other| other != next));
        (is_valid && is_ready)
            .then(|| complete_order(ops, causes, &[done, &[*next]].concat(), &rest))?
    })
}
