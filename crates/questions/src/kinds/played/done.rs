//! Questions about acknowledgement: when does a client hear “done” for an order, and does the order survive failures?
//!
//! A *story* is a short random list of steps (writes, reads, faults) on a few replicas, which are called *copies*. Simulating it
//! gives the answer. The four choices are the answers of four similar stories: `shared` yields the same random numbers for each of
//! them, and `rng` different ones. A generator returns `None` to reject its story.
//! An *order* is a purchase in a shop: a write of one product, such as "tea".

use text::language::{listed, sentences, tr_in};
use text::{msg, tr, trn};

use super::replay::StoryRun;
use super::story::{Datum, Rule, Step, Story};
use super::{
    ACKNOWLEDGED, ASYNCHRONOUS, BREAKS, CRASHES, CellMark, LEADER, LEADER_AND_FOLLOWERS, PRODUCTS,
    QuestionForm, QuestionSubject, SEMI_SYNCHRONOUS, Solved, sample_copies,
};
use crate::Paragraph;
use crate::kinds::term;
use crate::rng::Rng;

const LEADER_COPY: usize = 0;
/// The index of the step in which Alice orders.
const ORDER_STEP: usize = 0;
const RULES: [Rule; 4] = [Rule::Async, Rule::SemiSync, Rule::Majority, Rule::Sync];
const OUTCOMES: [&str; 4] = [
    msg!(context: "what happens to an order in a shop", "Acknowledged, and survives"),
    msg!(context: "what happens to an order in a shop", "Acknowledged, but lost"),
    msg!(context: "what happens to an order in a shop", "Not acknowledged, but survives"),
    msg!(context: "what happens to an order in a shop", "Not acknowledged, and lost"),
];

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            prompt: msg!("When does Alice hear “done”?"),
            weight: 1,
            fixed_choices: None,
            generate: ack_time,
        },
        QuestionForm {
            prompt: msg!("What happens to Alice’s order?"),
            weight: 1,
            fixed_choices: Some(|_| std::array::from_fn(outcome_text)),
            generate: order_outcome,
        },
    ],
    terms: &[
        ACKNOWLEDGED,
        ASYNCHRONOUS,
        SEMI_SYNCHRONOUS,
        term(
            msg!(context: "technical term", "Quorum (majority)"),
            msg!(
                "The leader waits until more than half of all machines have the write. The leader itself counts."
            ),
        ),
        term(
            msg!(context: "technical term", "Synchronous"),
            msg!("The leader waits until all followers have the write."),
        ),
        LEADER,
        CRASHES,
        BREAKS,
        term(
            msg!(context: "technical term", "Survives"),
            msg!("A machine that works still has the order."),
        ),
    ],
};

/// The texts about a rule for acknowledging a write: a sentence that names it, one on whom it waits for, and where it is taught.
pub(super) struct RuleText {
    pub name: &'static str,
    waits_for: &'static str,
    lesson: Paragraph,
}

pub(super) fn rule_text(rule: Rule) -> RuleText {
    match rule {
        Rule::SemiSync => RuleText {
            name: tr!("Replication is semi-synchronous."),
            waits_for: tr!("The leader waits for one follower."),
            lesson: Paragraph::WaitForOne,
        },
        Rule::Majority => RuleText {
            name: tr!("The leader waits for a quorum (majority)."),
            waits_for: tr!("The leader waits for more than half of all machines, itself included."),
            lesson: Paragraph::WaitForAMajority,
        },
        Rule::Sync => RuleText {
            name: tr!("Replication is synchronous."),
            waits_for: tr!("The leader waits for all followers."),
            lesson: Paragraph::WaitForEverybody,
        },
        _ => RuleText {
            name: tr!("Replication is asynchronous."),
            waits_for: tr!("The leader waits for nobody."),
            lesson: Paragraph::TheLeaderBreaks,
        },
    }
}

/// Describes which machines have the order after this step.
fn describe_holders(story: &Story, step: usize) -> String {
    let reached = story.display_names(&story.reached(ORDER_STEP, step));
    let (count, all) = (reached.len(), story.copies.len());
    trn!(
        all,
        "{count} of {all} machine ({names})",
        "{count} of {all} machines ({names})",
        names = listed(&reached)
    )
}

fn ack_time(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let (count, item) = (shared.between(4, 5), shared.choose(&PRODUCTS));
    let mut steps = vec![Step::write(
        "Alice",
        Datum::Order(item),
        LEADER_COPY,
        Vec::new(),
    )];
    // In a random order, each follower either crashes or gets the write.
    for copy in rng.sample(&Vec::from_iter(1..count), count - 1) {
        steps.push(match rng.below(4) {
            0 => Step::Crash { copy },
            _ => Step::Arrival {
                write: ORDER_STEP,
                copy,
            },
        });
    }
    let story = Story::new(&LEADER_AND_FOLLOWERS[..count], rng.choose(&RULES), steps);
    let rule = rule_text(story.rule);
    let step = StoryRun::new(&story)?.acknowledged(ORDER_STEP);
    let (answer, why) = if let Some(step) = step {
        let (number, machines) = (step + 1, describe_holders(&story, step));
        let why = tr!("After step {number}, the order is on {machines}.");
        (tr!("After step {number}"), why)
    } else {
        let machines = describe_holders(&story, count);
        let never = tr!(context: "when does she hear “done”", "Never").to_owned();
        (never, tr!("But the order reaches only {machines}."))
    };
    // The explanation rings the row of the picture in which Alice hears “done”, in green.
    let row = |step| (0..count).map(move |copy| CellMark::ring(step, copy, true));
    let marks = step.into_iter().flat_map(row);
    Some(Solved {
        given: sentences(&[
            rule.name,
            tr!("A follower confirms a write as soon as it has it. No machine comes back."),
        ]),
        answer,
        reasons: vec![rule.waits_for.to_owned(), why],
        marks: marks.collect(),
        lesson: rule.lesson,
        story,
    })
}

fn outcome_text(index: usize) -> String {
    tr_in("what happens to an order in a shop", OUTCOMES[index]).to_owned()
}

fn order_outcome(_: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let (count, item) = (rng.between(3, 5), rng.choose(&PRODUCTS));
    let followers = Vec::from_iter(1..count);
    let mut steps = vec![Step::write(
        "Alice",
        Datum::Order(item),
        LEADER_COPY,
        Vec::new(),
    )];
    // The order reaches 0 to 3 followers. Then the leader breaks, and up to two followers, but never all.
    for copy in sample_copies(rng, &followers, 0, 3) {
        steps.push(Step::Arrival {
            write: ORDER_STEP,
            copy,
        });
    }
    steps.push(Step::Break { copy: LEADER_COPY });
    for copy in sample_copies(rng, &followers, 0, (count - 2).min(2)) {
        steps.push(Step::Break { copy });
    }
    let story = Story::new(&LEADER_AND_FOLLOWERS[..count], rng.choose(&RULES), steps);
    let rule = rule_text(story.rule);
    let run = StoryRun::new(&story)?;
    let (is_done, holders) = (run.acknowledged(ORDER_STEP).is_some(), run.holders(item));
    let machines = describe_holders(&story, story.steps.len());
    let why_acked = if is_done {
        tr!("The order reaches {machines}, so Alice hears “done”.")
    } else {
        tr!("The order reaches only {machines}, so Alice never hears “done”.")
    };
    let why_survives = match &holders[..] {
        [] => tr!("Every machine that has it breaks.").to_owned(),
        holders => tr!(
            "It survives on {machines}.",
            machines = listed(&story.display_names(holders))
        ),
    };
    let cells = (0..story.steps.len()).flat_map(|step| (0..count).map(move |copy| (step, copy)));
    Some(Solved {
        given: sentences(&[
            rule.name,
            tr!("A follower confirms a write as soon as it has it. No other message arrives."),
        ]),
        answer: outcome_text(2 * usize::from(!is_done) + usize::from(holders.is_empty())),
        reasons: vec![rule.waits_for.to_owned(), why_acked, why_survives],
        marks: Vec::from_iter(
            cells.map(|(step, copy)| CellMark::ring(step, copy, holders.contains(&copy))),
        ),
        lesson: rule.lesson,
        story,
    })
}
