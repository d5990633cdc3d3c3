//! Questions about read repair: what do the copies hold after two reads?
//!
//! A *story* is a short random list of steps (writes, reads, faults) on a few replicas, which are called *copies*. Simulating it
//! gives the answer. The four choices are the answers of four similar stories: `shared` yields the same random numbers for each of
//! them, and `rng` different ones. A generator returns `None` to reject its story.
//! Here there is no leader.

use text::language::listed;
use text::{msg, tr};

use super::replay::StoryRun;
use super::story::{Datum, Rule, Step, Story};
use super::{CellMark, DIGITS, QuestionForm, QuestionSubject, Solved, sample_copies};
use crate::Paragraph;
use crate::kinds::{COPIES, display_name, term};
use crate::rng::Rng;

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[QuestionForm {
        prompt: msg!("What do the copies hold in the end?"),
        weight: 1,
        fixed_choices: None,
        generate: read_repair,
    }],
    terms: &[
        term(
            msg!(context: "technical term", "Read repair"),
            msg!(
                "A read takes the newest value among the copies that it asks, and writes it to those of them that have an older one."
            ),
        ),
        term(
            msg!(context: "technical term", "Newest"),
            msg!("The value that was written last. It need not be the largest number."),
        ),
    ],
};

/// Two or three writes reach only some copies. Bob and Carol each read from `r` copies, Bob perhaps before the last write.
fn read_repair(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let all = Vec::from_iter(0..shared.between(4, 5));
    let (writes, r) = (shared.between(2, 3), shared.between(2, all.len() - 2));
    let mut steps = Vec::from_iter(shared.sample(&DIGITS, writes).into_iter().map(|value| {
        // Each write goes to one or two random copies.
        let copies = sample_copies(shared, &all, 1, 2);
        let (origin, others) = (copies[0], copies[1..].to_vec());
        Step::write("Alice", Datum::Number(value), origin, others)
    }));
    let bob_step = shared.between(writes - 1, writes);
    // `sample_copies` takes the least and the most copies to pick, so each read asks exactly `r`.
    steps.insert(bob_step, Step::read("Bob", sample_copies(rng, &all, r, r)));
    steps.extend([
        Step::read("Carol", sample_copies(rng, &all, r, r)),
        Step::End,
    ]);
    let story = Story::new(&COPIES[..all.len()], Rule::ReadRepair, steps);
    let mut run = StoryRun::new(&story)?;
    // The explanation: a sentence for each read, and rings in the picture (green if `true`, else red).
    let (mut why, mut marks) = (Vec::new(), Vec::new());
    for (step, event) in story.steps.iter().enumerate() {
        let Step::Read { who, from, .. } = event else {
            continue;
        };
        let (before, after) = (run.holdings_after(step - 1), run.holdings_after(step));
        let repaired = Vec::from_iter(
            from.iter()
                .copied()
                .filter(|copy| before[*copy] != after[*copy]),
        );
        let (who, value) = (display_name(who), run.result(step).concat());
        why.push(match &repaired[..] {
            [] => tr!("All copies that {who} asks have {value}, so nothing changes."),
            _ => tr!(
                "{who} finds {value}, and writes it to {copies}.",
                copies = listed(&story.display_names(&repaired))
            ),
        });
        for copy in repaired {
            marks.push(CellMark::ring(step, copy, true).with_text(&value));
        }
    }
    why.push(tr!("A read changes no copy that it does not ask.").to_owned());
    let holdings = run.holdings().into_iter().take(all.len());
    let held = Vec::from_iter(holdings.map(|labels| labels.concat()));
    let newest = story.writes().last()?.datum.label();
    let last_step = story.steps.len() - 1;
    for &copy in &all {
        marks.push(CellMark::ring(last_step, copy, held[copy] == newest).with_text(&held[copy]));
    }
    Some(Solved {
        given: tr!("All copies start with 0. A write reaches only the copies that are shown. Reads do read repair. A choice lists the copies from left to right.").to_owned(),
        answer: held.join(", "),
        reasons: why,
        marks,
        lesson: Paragraph::RepairOnARead,
        story,
    })
}
