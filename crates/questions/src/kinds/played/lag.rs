//! What does a read return while followers are behind?

use text::language::listed;
use text::{msg, tr};

use super::replay::TaleRun;
use super::tale::{Datum, Tale, TaleRule, TaleStep};
use super::{
    CellMark, DIGITS, LEADER, LEADER_AND_FOLLOWERS, QuestionForm, QuestionSubject, Solved,
};
use crate::Paragraph;
use crate::dice::Dice;
use crate::kinds::term;

const GIVEN: &str = msg!(
    "Replication is asynchronous, and all copies start with 0. A follower gets a write only when the picture shows it. A read asks one copy."
);

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            ask: msg!("What do the two reads return?"),
            weight: 1,
            choices: None,
            draw: results,
        },
        QuestionForm {
            ask: msg!("Which reads are stale?"),
            weight: 1,
            choices: None,
            draw: stale_reads,
        },
    ],
    terms: &[
        LEADER,
        term(
            msg!(context: "technical term", "Stale read"),
            msg!(
                "It returns an old value, although the leader has already said “done” for a newer one."
            ),
        ),
    ],
};

/// A read, as the engine answered it.
struct LateRead {
    step: usize,
    copy: usize,
    value: String,
    /// The value of the last write before it.
    newest: String,
}

/// Writes, late arrivals and so many reads. Similar stories have them in the same order.
fn story(reads: usize, shared: &mut Dice, dice: &mut Dice) -> Option<(Tale, Vec<LateRead>)> {
    let mut values = shared.some_of(&DIGITS, 3).into_iter();
    let middle = [vec!['w'; 4 - reads], vec!['r'; reads - 1], vec!['a'; 2]].concat();
    let plan = [vec!['w'], shared.some_of(&middle, middle.len()), vec!['r']].concat();
    let (mut steps, mut writes) = (Vec::new(), Vec::new());
    // How many of the writes each copy has been sent.
    let mut sent = [0; 3];
    for (step, action) in plan.into_iter().enumerate() {
        steps.push(match action {
            'w' => {
                let ready = (1..3).filter(|it| sent[*it] == writes.len() && dice.below(4) == 0);
                let reaches = Vec::from_iter(ready);
                reaches.iter().for_each(|copy| sent[*copy] += 1);
                writes.push(step);
                TaleStep::write("Alice", Datum::Number(values.next()?), 0, reaches)
            }
            'a' => {
                let copy = dice
                    .some_of(&[1, 2], 2)
                    .into_iter()
                    .find(|it| sent[*it] < writes.len())?;
                sent[copy] += 1;
                let write = writes[sent[copy] - 1];
                TaleStep::Arrival { write, copy }
            }
            _ => TaleStep::read(
                shared.one_of(&["Alice", "Bob"]),
                vec![dice.one_of(&[0, 1, 1, 1, 2, 2, 2])],
            ),
        });
    }
    let tale = Tale::new(&LEADER_AND_FOLLOWERS[..3], TaleRule::Async, steps);
    let run = TaleRun::of(&tale)?;
    let reads = tale
        .steps
        .iter()
        .enumerate()
        .filter_map(|(step, it)| match it {
            TaleStep::Read { from, .. } => Some(LateRead {
                step,
                copy: from[0],
                value: run.result(step).concat(),
                newest: tale
                    .writes()
                    .take_while(|(write, ..)| *write < step)
                    .last()?
                    .1
                    .label(),
            }),
            _ => None,
        });
    let reads = reads.collect();
    Some((tale, reads))
}

fn solved(tale: Tale, reads: &[LateRead], answer: String, lesson: Paragraph) -> Solved {
    let why = reads.iter().map(
        |LateRead {
             step,
             copy,
             value,
             newest,
         }| {
            let (step, copy) = (step + 1, tale.shown_name(*copy));
            if value == newest {
                tr!("In step {step}, {copy} has the newest value, {value}.")
            } else {
                tr!("In step {step}, {copy} still has {value}, not {newest}: a stale read.")
            }
        },
    );
    let marks = reads
        .iter()
        .map(|it| CellMark::ring(it.step, it.copy, it.value == it.newest).saying(&it.value));
    Solved {
        given: tr(GIVEN).to_owned(),
        answer,
        why: why.collect(),
        marks: marks.collect(),
        lesson,
        tale,
    }
}

fn results(shared: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let (tale, reads) = story(2, shared, dice)?;
    let answer = tr!(
        "{first}, then {next}",
        first = reads[0].value,
        next = reads[1].value
    );
    Some(solved(tale, &reads, answer, Paragraph::AskAnyCopy))
}

fn stale_reads(shared: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let (tale, reads) = story(3, shared, dice)?;
    let stale = reads.iter().filter(|it| it.value != it.newest);
    let answer = match &Vec::from_iter(stale.map(|it| (it.step + 1).to_string()))[..] {
        [] => tr!(context: "which reads are stale", "None").to_owned(),
        [step] => tr!("Only step {step}"),
        steps => tr!("Steps {numbers}", numbers = listed(steps)),
    };
    Some(solved(tale, &reads, answer, Paragraph::ARace))
}
