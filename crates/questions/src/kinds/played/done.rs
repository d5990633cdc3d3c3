//! When is a write acknowledged, and is it safe then?

use text::language::{listed, sentences, tr_in};
use text::{msg, tr, trn};

use super::replay::TaleRun;
use super::tale::{Datum, Tale, TaleRule, TaleStep};
use super::{
    ACKNOWLEDGED, ASYNCHRONOUS, BREAKS, CRASHES, CellMark, GOODS, LEADER, LEADER_AND_FOLLOWERS,
    QuestionForm, QuestionSubject, SEMI_SYNCHRONOUS, Solved, some_copies,
};
use crate::Paragraph;
use crate::dice::Dice;
use crate::kinds::term;

const RULES: [TaleRule; 4] = [
    TaleRule::Async,
    TaleRule::SemiSync,
    TaleRule::Majority,
    TaleRule::Sync,
];
const FATES: [&str; 4] = [
    msg!(context: "what happens to an order in a shop", "Acknowledged, and survives"),
    msg!(context: "what happens to an order in a shop", "Acknowledged, but lost"),
    msg!(context: "what happens to an order in a shop", "Not acknowledged, but survives"),
    msg!(context: "what happens to an order in a shop", "Not acknowledged, and lost"),
];

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            ask: msg!("When does Alice hear “done”?"),
            weight: 1,
            choices: None,
            draw: moment,
        },
        QuestionForm {
            ask: msg!("What happens to Alice’s order?"),
            weight: 1,
            choices: Some(|_| std::array::from_fn(fate_in_words)),
            draw: fate,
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

/// How a question names a rule for “done”, what the rule says, and where that is taught.
pub(super) fn rule_in_words(rule: TaleRule) -> (&'static str, &'static str, Paragraph) {
    match rule {
        TaleRule::SemiSync => (
            tr!("Replication is semi-synchronous."),
            tr!("The leader waits for one follower."),
            Paragraph::WaitForOne,
        ),
        TaleRule::Majority => (
            tr!("The leader waits for a quorum (majority)."),
            tr!("The leader waits for more than half of all machines, itself included."),
            Paragraph::WaitForAMajority,
        ),
        TaleRule::Sync => (
            tr!("Replication is synchronous."),
            tr!("The leader waits for all followers."),
            Paragraph::WaitForEverybody,
        ),
        _ => (
            tr!("Replication is asynchronous."),
            tr!("The leader waits for nobody."),
            Paragraph::TheLeaderBreaks,
        ),
    }
}

/// Who has the write of the first step after this one.
fn spread(tale: &Tale, step: usize) -> String {
    let reached = tale.shown_names(&tale.reached(0, step));
    let (count, all) = (reached.len(), tale.copies.len());
    trn!(
        all,
        "{count} of {all} machine ({names})",
        "{count} of {all} machines ({names})",
        names = listed(&reached)
    )
}

fn moment(shared: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let (count, item) = (shared.between(4, 5), shared.one_of(&GOODS));
    let mut steps = vec![TaleStep::write("Alice", Datum::Order(item), 0, Vec::new())];
    for copy in dice.some_of(&Vec::from_iter(1..count), count - 1) {
        steps.push(match dice.below(4) {
            0 => TaleStep::Crash { copy },
            _ => TaleStep::Arrival { write: 0, copy },
        });
    }
    let tale = Tale::new(&LEADER_AND_FOLLOWERS[..count], dice.one_of(&RULES), steps);
    let (given, waits, lesson) = rule_in_words(tale.rule);
    let step = TaleRun::of(&tale)?.acknowledged(0);
    let (answer, why) = match step {
        Some(step) => (
            tr!("After step {number}", number = step + 1),
            tr!(
                "After step {number}, the order is on {machines}.",
                number = step + 1,
                machines = spread(&tale, step)
            ),
        ),
        None => (
            tr!(context: "when does she hear “done”", "Never").to_owned(),
            tr!(
                "But the order reaches only {machines}.",
                machines = spread(&tale, count)
            ),
        ),
    };
    let marks = step
        .into_iter()
        .flat_map(|step| (0..count).map(move |copy| CellMark::ring(step, copy, true)));
    Some(Solved {
        given: sentences(&[
            given,
            tr!("A follower confirms a write as soon as it has it. No machine comes back."),
        ]),
        answer,
        why: vec![waits.to_owned(), why],
        marks: marks.collect(),
        lesson,
        tale,
    })
}

fn fate_in_words(place: usize) -> String {
    tr_in("what happens to an order in a shop", FATES[place]).to_owned()
}

fn fate(_: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let (count, item) = (dice.between(3, 5), dice.one_of(&GOODS));
    let followers = Vec::from_iter(1..count);
    let mut steps = vec![TaleStep::write("Alice", Datum::Order(item), 0, Vec::new())];
    let reached = some_copies(dice, &followers, 0, 3);
    steps.extend(
        reached
            .into_iter()
            .map(|copy| TaleStep::Arrival { write: 0, copy }),
    );
    let broken = [0]
        .into_iter()
        .chain(some_copies(dice, &followers, 0, (count - 2).min(2)));
    steps.extend(broken.map(|copy| TaleStep::Break { copy }));
    let tale = Tale::new(&LEADER_AND_FOLLOWERS[..count], dice.one_of(&RULES), steps);
    let (given, waits, lesson) = rule_in_words(tale.rule);
    let run = TaleRun::of(&tale)?;
    let (is_done, holders) = (run.acknowledged(0).is_some(), run.holders(item));
    let machines = spread(&tale, tale.steps.len());
    let heard = if is_done {
        tr!("The order reaches {machines}, so Alice hears “done”.")
    } else {
        tr!("The order reaches only {machines}, so Alice never hears “done”.")
    };
    let left = match &holders[..] {
        [] => tr!("Every machine that has it breaks.").to_owned(),
        holders => tr!(
            "It survives on {machines}.",
            machines = listed(&tale.shown_names(holders))
        ),
    };
    let cells = (0..tale.steps.len()).flat_map(|step| (0..count).map(move |copy| (step, copy)));
    Some(Solved {
        given: sentences(&[
            given,
            tr!("A follower confirms a write as soon as it has it. No other message arrives."),
        ]),
        answer: fate_in_words(2 * usize::from(!is_done) + usize::from(holders.is_empty())),
        why: vec![waits.to_owned(), heard, left],
        marks: Vec::from_iter(
            cells.map(|(step, copy)| CellMark::ring(step, copy, holders.contains(&copy))),
        ),
        lesson,
        tale,
    })
}
