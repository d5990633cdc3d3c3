//! Questions about replication lag: what does a read return while followers are behind?
//!
//! A *story* is a short random list of steps (writes, reads, faults) on a few replicas, which are called *copies*. Simulating it
//! gives the answer. The four choices are the answers of four similar stories: `shared` yields the same random numbers for each of
//! them, and `rng` different ones. A generator returns `None` to reject its story.
//! Copy 0 is the leader, and copies 1 and 2 follow it.

use text::language::listed;
use text::{msg, tr};

use super::replay::StoryRun;
use super::story::{Datum, Rule, Step, Story};
use super::{
    CellMark, DIGITS, LEADER, LEADER_AND_FOLLOWERS, QuestionForm, QuestionSubject, Solved,
};
use crate::Paragraph;
use crate::kinds::term;
use crate::rng::Rng;

const GIVEN: &str = msg!(
    "Replication is asynchronous, and all copies start with 0. A follower gets a write only when the picture shows it. A read asks one copy."
);

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            prompt: msg!("What do the two reads return?"),
            weight: 1,
            fixed_choices: None,
            generate: read_values,
        },
        QuestionForm {
            prompt: msg!("Which reads are stale?"),
            weight: 1,
            fixed_choices: None,
            generate: stale_reads,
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

/// A read, with the value that it returned in the simulation.
struct ReadResult {
    step: usize,
    copy: usize,
    value: String,
    /// The value of the last write before it.
    newest: String,
}

#[derive(Clone)]
enum Action {
    Write,
    Read,
    Arrival,
}

/// A story with `reads` reads, `5 - reads` writes and two late arrivals. Similar stories have them in the same order.
fn random_story(reads: usize, shared: &mut Rng, rng: &mut Rng) -> Option<(Story, Vec<ReadResult>)> {
    use Action::{Arrival, Read, Write};
    let mut values = shared.sample(&DIGITS, 3).into_iter();
    // The first action is a write, and the last a read. Those in between are shuffled.
    let middle = [
        vec![Write; 4 - reads],
        vec![Read; reads - 1],
        vec![Arrival; 2],
    ]
    .concat();
    let middle = shared.sample(&middle, middle.len());
    let actions = [vec![Write], middle, vec![Read]].concat();
    let mut steps = Vec::new();
    // The index of the step of each write so far.
    let mut writes = Vec::new();
    // How many of the writes each copy has been sent.
    let mut sent = [0; 3];
    for (step, action) in actions.into_iter().enumerate() {
        steps.push(match action {
            Write => {
                // A follower that is up to date gets the write at once, with a chance of 1 in 4.
                let ready = (1..3).filter(|copy| sent[*copy] == writes.len() && rng.below(4) == 0);
                let reaches = Vec::from_iter(ready);
                reaches.iter().for_each(|copy| sent[*copy] += 1);
                writes.push(step);
                Step::write("Alice", Datum::Number(values.next()?), 0, reaches)
            }
            Arrival => {
                // A random follower that is behind gets its next write.
                let mut followers = rng.sample(&[1, 2], 2).into_iter();
                let copy = followers.find(|copy| sent[*copy] < writes.len())?;
                let write = writes[sent[copy]];
                sent[copy] += 1;
                Step::Arrival { write, copy }
            }
            Read => Step::read(
                shared.choose(&["Alice", "Bob"]),
                // Most reads ask a follower.
                vec![rng.choose(&[0, 1, 1, 1, 2, 2, 2])],
            ),
        });
    }
    let story = Story::new(&LEADER_AND_FOLLOWERS[..3], Rule::Async, steps);
    let run = StoryRun::new(&story)?;
    let (mut results, mut newest) = (Vec::new(), String::new());
    for (step, event) in story.steps.iter().enumerate() {
        match event {
            Step::Write { what, .. } => newest = what.label(),
            Step::Read { from, .. } => results.push(ReadResult {
                step,
                copy: from[0],
                value: run.result(step).concat(),
                newest: newest.clone(),
            }),
            _ => {}
        }
    }
    Some((story, results))
}

fn solved(story: Story, reads: &[ReadResult], answer: String, lesson: Paragraph) -> Solved {
    let why = reads.iter().map(|read| {
        let (step, copy) = (read.step + 1, story.display_name(read.copy));
        let (value, newest) = (&read.value, &read.newest);
        if value == newest {
            tr!("In step {step}, {copy} has the newest value, {value}.")
        } else {
            tr!("In step {step}, {copy} still has {value}, not {newest}: a stale read.")
        }
    });
    let marks = reads.iter().map(|read| {
        CellMark::ring(read.step, read.copy, read.value == read.newest).with_text(&read.value)
    });
    Solved {
        given: tr(GIVEN).to_owned(),
        answer,
        reasons: why.collect(),
        marks: marks.collect(),
        lesson,
        story,
    }
}

fn read_values(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let (story, reads) = random_story(2, shared, rng)?;
    let (first, next) = (&reads[0].value, &reads[1].value);
    let answer = tr!("{first}, then {next}");
    Some(solved(story, &reads, answer, Paragraph::AskAnyCopy))
}

fn stale_reads(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let (story, reads) = random_story(3, shared, rng)?;
    let stale = reads.iter().filter(|read| read.value != read.newest);
    let answer = match &Vec::from_iter(stale.map(|read| (read.step + 1).to_string()))[..] {
        [] => tr!(context: "which reads are stale", "None").to_owned(),
        [step] => tr!("Only step {step}"),
        steps => tr!("Steps {numbers}", numbers = listed(steps)),
    };
    Some(solved(story, &reads, answer, Paragraph::ARace))
}
