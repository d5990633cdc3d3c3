//! The kinds of questions whose answer comes from a simulation. A short random story (some writes, reads and faults) is run on the
//! engine, and its result is the correct choice.
//!
//! The wrong choices are the results of similar stories. Any of the four stories is equally likely to be the one that is
//! asked, so the choices alone reveal nothing.
//!
//! Stories are compared and sorted by their English answers. The chosen ones are then generated again, from the same random
//! state, in the current language.

pub mod catch_up;
pub mod conflict;
pub mod done;
pub mod failover;
pub mod lag;
mod picture;
pub mod repair;
mod replay;
pub mod session;
mod story;
pub mod survival;

use text::language::{capitalised, in_english, is_translating, listed, sentences, tr_in};
use text::{msg, tr};

use super::{CHOICES, Facts, Setting, term};
use crate::rng::Rng;
use crate::{AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, Witness};
use picture::CellMark;
pub use story::Story;

/// How many similar stories are tried for four different answers. If they fail, the search starts over with new shared parts.
const STORIES_MAX: usize = 24;
const CLIENTS: [&str; 5] = [
    msg!(context: "name of a person or a city", "Alice"),
    msg!(context: "name of a person or a city", "Bob"),
    msg!(context: "name of a person or a city", "Carol"),
    msg!(context: "name of a person or a city", "Dave"),
    msg!(context: "name of a person or a city", "Eve"),
];
/// What people order. Each name fits into a column of the picture.
const PRODUCTS: [&str; 5] = [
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

/// The question forms and the defined terms of one kind.
pub struct QuestionSubject {
    forms: &'static [QuestionForm],
    terms: &'static [DefinedTerm],
}

/// One question text, with the generator of its stories.
struct QuestionForm {
    prompt: &'static str,
    /// The form's share of the seeds, relative to the other forms of its subject.
    weight: usize,
    /// The choices, if only four results are possible. The argument is the first `Rng` of `generate`.
    fixed_choices: Option<fn(&mut Rng) -> [String; CHOICES]>,
    /// Generates a story and simulates it, or returns `None` to reject it. The first `Rng` yields the same numbers for all similar
    /// stories, and so decides what they share. The second decides the rest.
    generate: fn(&mut Rng, &mut Rng) -> Option<Solved>,
}

/// A story, with the answer that its simulation gives.
struct Solved {
    story: Story,
    /// The rules that the picture can't show.
    given: String,
    answer: String,
    /// A sentence for each part of the answer.
    reasons: Vec<String>,
    /// What the explanation adds to the picture.
    marks: Vec<CellMark>,
    lesson: Paragraph,
}

impl QuestionSubject {
    /// Picks the index of a form at random, by weight. This is the first use of a question's `Rng`.
    pub fn draw_form(&self, rng: &mut Rng) -> usize {
        let forms = self.forms.iter().enumerate();
        let weighted = forms.flat_map(|(index, form)| std::iter::repeat_n(index, form.weight));
        rng.choose(&Vec::from_iter(weighted))
    }

    pub fn question(&self, kind: QuestionKind, seed: u64, rng: &mut Rng) -> Question {
        let form = &self.forms[self.draw_form(rng)];
        // The index of the correct choice.
        let key = rng.below(CHOICES);
        let (choices, solved, caption) = rng.retry(|rng| form.try_generate(key, rng));
        let (story, title) = (solved.story, form.prompt);
        let (steps, _) = story.text();
        // The proof of the answer is the story as a scenario in text, which the simulator can play.
        let scenario = format!("version 1\ntitle {title}\n{steps}say {caption}\n");
        let evidence = Evidence {
            picture: picture::draw(&story, &solved.marks),
            proof: Some(Witness::Run(scenario)),
            words: sentences(&solved.reasons),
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
            ask: tr(form.prompt),
            given: solved.given,
            picture: picture::draw(&story, &[]),
            choices: choices.collect(),
            key,
            terms: self.terms,
            facts: Facts(Setting::Played(story)),
        }
    }
}

impl QuestionForm {
    /// Returns four choices, a story whose result is the choice at index `key`, and that story's reasons in English.
    fn try_generate(&self, key: usize, rng: &mut Rng) -> Option<(Vec<String>, Solved, String)> {
        let shared_seed = rng.next_u64();
        let generate = |rng: &mut Rng| (self.generate)(&mut Rng::new(shared_seed, ""), rng);
        // Each story is generated in English. It is paired with the state of `rng` before it, to generate it again in translation.
        let mut stories = (0..STORIES_MAX).filter_map(|_| {
            let before = rng.clone();
            Some((in_english(|| generate(rng))?, before))
        });
        let translate = |(english, mut rng): (Solved, Rng)| {
            if is_translating() {
                generate(&mut rng).expect("the same dice give the same story")
            } else {
                english
            }
        };
        if let Some(choices) = self.fixed_choices {
            let choices = || choices(&mut Rng::new(shared_seed, ""));
            let english = in_english(choices);
            let (solved, before) = stories.find(|(solved, _)| solved.answer == english[key])?;
            let caption = sentences(&solved.reasons);
            return Some((choices().to_vec(), translate((solved, before)), caption));
        }
        let mut found: Vec<(Solved, Rng)> = Vec::new();
        while found.len() < CHOICES {
            let new =
                stories.find(|(new, _)| found.iter().all(|(old, _)| old.answer != new.answer))?;
            found.push(new);
        }
        found.sort_by(|(a, _), (b, _)| a.answer.cmp(&b.answer));
        let caption = sentences(&found[key].0.reasons);
        let mut found = Vec::from_iter(found.into_iter().map(translate));
        let choices = found.iter().map(|solved| solved.answer.clone()).collect();
        Some((choices, found.swap_remove(key), caption))
    }
}

/// Translates one of the [`PRODUCTS`]. A number stays as it is.
fn display_item(english: &str) -> &str {
    if PRODUCTS.contains(&english) {
        tr_in("product in a shop, one short word", english)
    } else {
        english
    }
}

/// A translated list of English items: "tea and jam", or "nothing".
fn item_list(items: &[impl AsRef<str>]) -> String {
    match items {
        [] => tr!(context: "a list without items", "nothing").to_owned(),
        _ => listed(&Vec::from_iter(
            items.iter().map(|item| display_item(item.as_ref())),
        )),
    }
}

/// A list of items as the text of a choice: "Tea and jam", "Only tea" or "Nothing".
fn items_choice(items: &[impl AsRef<str>]) -> String {
    match items {
        [_] => tr!(context: "answer to choose", "Only {value}", value = item_list(items)),
        _ => capitalised(&item_list(items)),
    }
}

/// Draws `min` to `max` of these copies, and sorts them.
fn sample_copies(rng: &mut Rng, pool: &[usize], min: usize, max: usize) -> Vec<usize> {
    let count = rng.between(min, max.min(pool.len()));
    let mut copies = rng.sample(pool, count);
    copies.sort_unstable();
    copies
}
