//! The kinds whose key comes from the engine. Dice draw a small story, the engine plays it, and its result is the answer.
//!
//! The wrong choices are the results of similar stories. Any of the four stories is equally likely to be the one that is
//! asked, so the choices alone tell nothing.
//!
//! Stories are told apart and sorted by their English answers. Those that are chosen are then told again, with the same dice,
//! in the language in use.

pub mod catch_up;
pub mod conflict;
pub mod done;
pub mod failover;
pub mod lag;
mod picture;
pub mod repair;
mod replay;
pub mod session;
pub mod survival;
mod tale;

use text::language::{capital, in_english, is_translating, listed, sentences, tr_in};
use text::{msg, tr};

use super::{CHOICES, Facts, Setting, term};
use crate::dice::Dice;
use crate::{AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, Witness};
use picture::CellMark;
pub use tale::Tale;

/// If so many similar stories don't give four results, others are tried.
const STORIES_MAX: usize = 24;
const CLIENTS: [&str; 5] = [
    msg!(context: "name of a person or a city", "Alice"),
    msg!(context: "name of a person or a city", "Bob"),
    msg!(context: "name of a person or a city", "Carol"),
    msg!(context: "name of a person or a city", "Dave"),
    msg!(context: "name of a person or a city", "Eve"),
];
/// What people order. Each fits into a column of the picture.
const GOODS: [&str; 5] = [
    msg!(context: "product in a shop, one short word", "tea"),
    msg!(context: "product in a shop, one short word", "jam"),
    msg!(context: "product in a shop, one short word", "egg"),
    msg!(context: "product in a shop, one short word", "oil"),
    msg!(context: "product in a shop, one short word", "pie"),
];
const DIGITS: [u8; 9] = [1, 2, 3, 4, 5, 6, 7, 8, 9];
const LEADER_AND_FOLLOWERS: [&str; 5] = ["L", "F1", "F2", "F3", "F4"];

const LEADER: DefinedTerm = term(
    msg!(context: "technical term", "Leader and followers"),
    msg!(
        "The leader, L, takes the writes. The followers, F1, F2 and so on, get them from it, oldest first."
    ),
);
const ACKNOWLEDGED: DefinedTerm = term(
    msg!(context: "technical term", "Acknowledged"),
    msg!("The writer has heard “done” for this write."),
);
const ASYNCHRONOUS: DefinedTerm = term(
    msg!(context: "technical term", "Asynchronous"),
    msg!("The leader says “done” at once."),
);
const SEMI_SYNCHRONOUS: DefinedTerm = term(
    msg!(context: "technical term", "Semi-synchronous"),
    msg!("The leader waits until one follower has the write."),
);
const BREAKS: DefinedTerm = term(
    msg!(context: "technical term", "Breaks"),
    msg!("The machine stops, and all its data is gone."),
);
const CRASHES: DefinedTerm = term(
    msg!(context: "technical term", "Crashes"),
    msg!("The machine stops, and gets no more messages. Its disk keeps its data."),
);

/// The ways to ask about one subject.
pub struct QuestionSubject {
    forms: &'static [QuestionForm],
    terms: &'static [DefinedTerm],
}

/// One way to ask.
struct QuestionForm {
    ask: &'static str,
    /// Its share of the seeds, relative to the other forms of its subject.
    weight: usize,
    /// The choices, if only four results are possible. It gets the dice for what similar stories share.
    choices: Option<fn(&mut Dice) -> [String; CHOICES]>,
    /// Draws a story and plays it. The first dice give what similar stories share, and the second give the rest.
    draw: fn(&mut Dice, &mut Dice) -> Option<Solved>,
}

/// A story, and what the engine made of it.
struct Solved {
    tale: Tale,
    /// The rules that the picture can't show.
    given: String,
    answer: String,
    /// A sentence for each part of the answer.
    why: Vec<String>,
    marks: Vec<CellMark>,
    lesson: Paragraph,
}

impl QuestionSubject {
    /// The index of a form. This is a question's first draw.
    pub fn draw_form(&self, dice: &mut Dice) -> usize {
        let forms = self.forms.iter().enumerate();
        let weighted = forms.flat_map(|(index, form)| std::iter::repeat_n(index, form.weight));
        dice.one_of(&Vec::from_iter(weighted))
    }

    pub fn question(&self, kind: QuestionKind, seed: u64, dice: &mut Dice) -> Question {
        let form = &self.forms[self.draw_form(dice)];
        let key = dice.below(CHOICES);
        let (choices, solved, says) = dice.until(|dice| form.with_key(key, dice));
        let (tale, words) = (solved.tale, sentences(&solved.why));
        let evidence = Evidence {
            picture: picture::of(&tale, &solved.marks),
            proof: Some(Witness::Run(format!(
                "version 1\ntitle {}\n{}say {says}\n",
                form.ask,
                tale.text().0
            ))),
            words,
            asked: None,
            lesson: solved.lesson,
        };
        let choices = choices.into_iter().map(|words| AnswerChoice {
            words,
            evidence: evidence.clone(),
        });
        Question {
            kind,
            seed,
            ask: tr(form.ask),
            given: solved.given,
            picture: picture::of(&tale, &[]),
            choices: choices.collect(),
            key,
            terms: self.terms,
            facts: Facts(Setting::Played(tale)),
        }
    }
}

impl QuestionForm {
    /// Four choices, a story whose result is the one at this place, and its reasons in English.
    fn with_key(&self, key: usize, dice: &mut Dice) -> Option<(Vec<String>, Solved, String)> {
        let shared = dice.draw();
        let draw = |dice: &mut Dice| (self.draw)(&mut Dice::new(shared, ""), dice);
        let mut stories = (0..STORIES_MAX).filter_map(|_| {
            let before = dice.clone();
            Some((in_english(|| draw(dice))?, before))
        });
        let shown = |(english, mut dice): (Solved, Dice)| {
            if is_translating() {
                draw(&mut dice).expect("the same dice give the same story")
            } else {
                english
            }
        };
        if let Some(choices) = self.choices {
            let choices = || choices(&mut Dice::new(shared, ""));
            let english = in_english(choices);
            let story = stories.find(|(it, _)| it.answer == english[key])?;
            let says = sentences(&story.0.why);
            return Some((choices().to_vec(), shown(story), says));
        }
        let mut found: Vec<(Solved, Dice)> = Vec::new();
        while found.len() < CHOICES {
            let new =
                stories.find(|(new, _)| found.iter().all(|(old, _)| old.answer != new.answer))?;
            found.push(new);
        }
        found.sort_by(|(one, _), (other, _)| one.answer.cmp(&other.answer));
        let says = sentences(&found[key].0.why);
        let mut found = Vec::from_iter(found.into_iter().map(shown));
        let choices = found.iter().map(|it| it.answer.clone()).collect();
        Some((choices, found.swap_remove(key), says))
    }
}

/// One of the [`GOODS`] or a number, as it is shown.
fn shown_item(written: &str) -> &str {
    if GOODS.contains(&written) {
        tr_in("product in a shop, one short word", written)
    } else {
        written
    }
}

/// "tea and jam", or "nothing". It gets them as they are written.
fn some(all: &[impl AsRef<str>]) -> String {
    match all {
        [] => tr!(context: "a list without items", "nothing").to_owned(),
        _ => listed(&Vec::from_iter(
            all.iter().map(|it| shown_item(it.as_ref())),
        )),
    }
}

/// The same as a choice: "Tea and jam", "Only tea" or "Nothing".
fn as_choice(all: &[impl AsRef<str>]) -> String {
    match all {
        [_] => tr!(context: "answer to choose", "Only {value}", value = some(all)),
        _ => capital(&some(all)),
    }
}

/// From `least` to `most` of these copies, in their order.
fn some_copies(dice: &mut Dice, all: &[usize], least: usize, most: usize) -> Vec<usize> {
    let count = dice.between(least, most.min(all.len()));
    let mut copies = dice.some_of(all, count);
    copies.sort_unstable();
    copies
}
