//! Questions about session guarantees: which of three promises broke in a chat, if any? The engine's monitors decide.
//!
//! A *story* is a random list of steps on three replicas, which are called *copies*. Steps and copies are identified by their
//! index. Here the writes are two posts in a chat: a question Q, and its answer A.

use text::language::tr_in;
use text::{msg, tr};

use super::replay::StoryRun;
use super::story::{Datum, NOTHING, Rule, Step, Story};
use super::{CLIENTS, CellMark, QuestionForm, QuestionSubject, Solved, sample_copies};
use crate::Paragraph;
use crate::kinds::{COPIES, display_name, term};
use crate::rng::Rng;

struct Promise {
    /// The name of its monitor in the engine.
    name: &'static str,
    title: &'static str,
    /// The explanation that it is not broken.
    when_kept: &'static str,
    lesson: Paragraph,
}

const PROMISES: [Promise; 3] = [
    Promise {
        name: "read_your_writes",
        title: msg!(context: "technical term", "Read your writes"),
        when_kept: msg!("Nobody misses their own post."),
        lesson: Paragraph::ChooseWhoAnswers,
    },
    Promise {
        name: "monotonic_reads",
        title: msg!(context: "technical term", "Monotonic reads"),
        when_kept: msg!("Nobody sees a post disappear."),
        lesson: Paragraph::StayWithOneCopy,
    },
    Promise {
        name: "consistent_prefix",
        title: msg!(context: "technical term", "Consistent prefix"),
        when_kept: msg!("Nobody sees A without Q."),
        lesson: Paragraph::TheAnswerBeforeTheQuestion,
    },
];

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[QuestionForm {
        prompt: msg!("Which promise broke in this chat?"),
        weight: 1,
        fixed_choices: Some(|_| std::array::from_fn(choice)),
        generate: chat,
    }],
    terms: &[
        term(
            msg!(context: "technical term", "Read your writes"),
            msg!("After you have written something, your reads show it."),
        ),
        term(
            msg!(context: "technical term", "Monotonic reads"),
            msg!("After you have seen something, your later reads show it too."),
        ),
        term(
            msg!(context: "technical term", "Consistent prefix"),
            msg!("If a read shows a write, it also shows the writes that this one followed."),
        ),
    ],
};

/// The title of the promise with this index. The last choice is that none broke.
fn choice(index: usize) -> String {
    match PROMISES.get(index) {
        Some(promise) => tr_in("technical term", promise.title).to_owned(),
        None => tr!(context: "which promise broke", "None of them").to_owned(),
    }
}

/// One person posts a question, another reads it and posts an answer, and three reads follow. `None` if several promises break.
fn chat(_: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let people = rng.sample(&CLIENTS[..3], 3);
    let post = |rng: &mut Rng, who, key| {
        let at = rng.below(3);
        let others = Vec::from_iter((0..3).filter(|copy| *copy != at));
        // The post reaches at most one other copy at once.
        Step::write(who, Datum::Post(key), at, sample_copies(rng, &others, 0, 1))
    };
    let steps = vec![post(rng, people[0], "question")];
    let mut story = Story::new(&COPIES[..3], Rule::Plain, steps);
    // The one who answers first reads from a copy that the question has reached at once.
    let question_step = 0;
    let holder = rng.choose(&story.reached(question_step, question_step));
    story.steps.push(Step::read(people[1], vec![holder]));
    story.steps.push(post(rng, people[1], "answer"));
    for read in 0..3 {
        // Before the second read, one of the posts (steps 0 and 2) may reach another copy.
        let (write, copy) = (rng.choose(&[0, 2]), rng.below(3));
        if read == 1 && !story.reached(write, story.steps.len()).contains(&copy) {
            story.steps.push(Step::Arrival { write, copy });
        }
        // Most reads are by the third person, who has posted nothing.
        let who = people[rng.choose(&[0, 1, 2, 2, 2])];
        story.steps.push(Step::read(who, vec![rng.below(3)]));
    }
    let run = StoryRun::new(&story)?;
    // The picture shows what each read returns, so store that in the story.
    for (step, event) in story.steps.iter_mut().enumerate() {
        if let Step::Read { result, .. } = event {
            let seen = run.result(step);
            let is_seen = |post: &&str| seen.iter().any(|label| label == post);
            let posts = ["question", "answer"].into_iter().filter(is_seen);
            let labels = Vec::from_iter(posts.map(|post| Datum::Post(post).label()));
            *result = Some(match &labels[..] {
                [] => NOTHING.to_owned(),
                labels => labels.join(", "),
            });
        }
    }
    // Each broken promise, as its index in `PROMISES` and the step that breaks it.
    let violations = (0..)
        .zip(&PROMISES)
        .filter_map(|(index, promise)| Some((index, run.violation_step(promise.name)?)));
    let (mut why, mut marks) = (Vec::new(), Vec::new());
    let correct = match Vec::from_iter(violations)[..] {
        [] => {
            // No promise broke: every read gets a green ring.
            let cells =
                (0..story.steps.len()).flat_map(|step| (0..3).map(move |copy| (step, copy)));
            let reads = cells.filter(|(step, _)| matches!(story.steps[*step], Step::Read { .. }));
            marks.extend(reads.map(|(step, copy)| CellMark::ring(step, copy, true)));
            PROMISES.len()
        }
        [(promise, step)] => {
            let Step::Read { who, from, .. } = story.steps.get(step)? else {
                return None;
            };
            let (number, who) = (step + 1, display_name(who));
            why.push(match promise {
                0 => tr!("In step {number}, {who} does not see a post that {who} has made."),
                1 => tr!(
                    "In step {number}, {who} no longer sees a post that an earlier read showed."
                ),
                _ => tr!("In step {number}, {who} sees the answer without its question."),
            });
            marks.push(CellMark::ring(step, from[0], false));
            promise
        }
        _ => return None,
    };
    let kept = (0..PROMISES.len()).filter(|index| *index != correct);
    why.extend(kept.map(|index| tr(PROMISES[index].when_kept).to_owned()));
    Some(Solved {
        given: tr!("Q is a question, and A is its answer. A read shows all posts that its copy has. At most one promise broke.").to_owned(),
        answer: choice(correct),
        reasons: why,
        marks,
        lesson: PROMISES.get(correct).map_or(Paragraph::ThreePromises, |promise| promise.lesson),
        story,
    })
}
