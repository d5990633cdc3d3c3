//! Generates the question "Which promise broke in this run?". People use three copies, and exactly one of the four session
//! guarantees breaks.
//!
//! A *copy* is a replica. Each of x, y and z is written once, so no write replaces another. In version 1 of the questions they are
//! keys, and a read asks for one of them. But some books define the guarantees for a single data item. So from version 2 on they
//! are the items of one set, and a read returns all that its copy has.

use serde::Serialize;
use text::language::{in_english, sentences, tr_in};
use text::{msg, tr};

use super::{CHOICES, COPIES, Facts, KEYS, PEOPLE, Setting, display_name, scenario_header, term};
use crate::drawing::{HEIGHT, Illustration, Line, Pill, value_hue};
use crate::rng::Rng;
use crate::{
    AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, QuestionVersion,
    Witness,
};

const COPY_COUNT: usize = 3;

/// A session guarantee, after Terry et al. (1994).
struct Guarantee {
    name: &'static str,
    title: &'static str,
    /// The guarantee holds between an `earlier` and a `later` action of one person: wherever the later one takes effect, the copy
    /// must have the writes that the earlier one made or saw.
    earlier: Action,
    later: Action,
    /// The explanation that it is not broken.
    when_kept: &'static str,
}

const GUARANTEES: [Guarantee; CHOICES] = [
    Guarantee {
        name: "read_your_writes",
        title: msg!(context: "technical term", "Read your writes"),
        earlier: Action::Write,
        later: Action::Read,
        when_kept: msg!("Nobody misses their own write."),
    },
    Guarantee {
        name: "monotonic_reads",
        title: msg!(context: "technical term", "Monotonic reads"),
        earlier: Action::Read,
        later: Action::Read,
        when_kept: msg!("Nobody reads a new value and then the old one."),
    },
    Guarantee {
        name: "monotonic_writes",
        title: msg!(context: "technical term", "Monotonic writes"),
        earlier: Action::Write,
        later: Action::Write,
        when_kept: msg!("Each copy gets a person’s writes in their order."),
    },
    Guarantee {
        name: "writes_follow_reads",
        title: msg!(context: "technical term", "Writes follow reads"),
        earlier: Action::Read,
        later: Action::Write,
        when_kept: msg!("No copy gets a write before what its writer had read."),
    },
];

const PROMISE: DefinedTerm = term(
    msg!(context: "technical term", "Promise"),
    msg!("One of four session guarantees (client-centric models). Each person is one session."),
);
const TERMS_FOR_KEYS: &[DefinedTerm] = &[
    PROMISE,
    term(
        GUARANTEES[0].title,
        msg!("After a person has written a key, their reads of that key return that write."),
    ),
    term(
        GUARANTEES[1].title,
        msg!(
            "After a person has read a write, their reads of that key never return an older value."
        ),
    ),
    term(
        GUARANTEES[2].title,
        msg!(
            "A copy gets a write only after all earlier writes of the same person, also those to other keys."
        ),
    ),
    term(
        GUARANTEES[3].title,
        msg!(
            "A copy gets a write only after all writes that its writer had read before, also those to other keys."
        ),
    ),
];
const TERMS_FOR_SET: &[DefinedTerm] = &[
    PROMISE,
    term(
        GUARANTEES[0].title,
        msg!("A read shows all items that the same person has added before."),
    ),
    term(
        GUARANTEES[1].title,
        msg!("A read shows all items that the same person has read before."),
    ),
    term(
        GUARANTEES[2].title,
        msg!("A copy gets an item only after all items that the same person had added before it."),
    ),
    term(
        GUARANTEES[3].title,
        msg!("A copy gets an item only after all items that its writer had read before adding it."),
    ),
];

/// The steps of a run. `is_set` says whether x, y and z are the items of one set, or else keys.
struct PromiseStory {
    steps: Vec<PromiseStep>,
    is_set: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct PromiseStep {
    action: Action,
    /// For an arrival, this is the writer.
    person: usize,
    copy: usize,
    key: char,
    value: usize,
}

/// A step in the form in which [`Facts`] exports it, if x, y and z are the items of a set.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SetStep {
    action: Action,
    person: usize,
    copy: usize,
    items: Vec<char>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
enum Action {
    Write,
    Read,
    /// A write reaches another copy.
    Arrival,
}

/// One case in which a guarantee applies. The numbers are indices of steps.
#[derive(Clone, Copy)]
struct Check {
    /// The step in which the person writes or reads `required`.
    earlier: usize,
    /// The key or item (x, y or z) whose write a copy must have when the later step takes effect there.
    required: char,
    /// The step in which the same person then reads or writes.
    later: usize,
    /// Where the later step takes effect at a copy: that step itself, or an arrival of its write.
    effect: usize,
    /// Whether that copy lacks `required`.
    fails: bool,
}

pub fn question(version: QuestionVersion, seed: u64, rng: &mut Rng) -> Question {
    let correct = rng.below(CHOICES);
    let (is_set, people, (writes, arrivals)) = match version {
        QuestionVersion::One => (false, 2, rng.choose(&[(2, 1), (2, 2), (3, 1)])),
        // Only a third person can see "writes follow reads" break without missing something of their own.
        QuestionVersion::Two | QuestionVersion::Three => (true, 3, (3, 1)),
    };
    let broken = &GUARANTEES[correct];
    let (story, failure) = rng.retry(|rng| {
        let steps = random_steps(rng, people, writes, arrivals)?;
        let story = PromiseStory { steps, is_set };
        let mut own_checks = broken.checks(&story).into_iter();
        let failure = own_checks.find(|check| check.fails)?;
        if is_set && !story.is_fair(failure) {
            return None;
        }
        let checks = GUARANTEES
            .each_ref()
            .map(|guarantee| guarantee.checks(&story));
        let failures = checks.iter().flatten().filter(|check| check.fails).count();
        // If only one guarantee were tested, it would be the answer without a look at the values.
        let tested = checks.iter().filter(|checks| !checks.is_empty()).count();
        (failures == 1 && tested >= 3).then_some((story, failure))
    });
    let why = broken.explain(&story, failure);
    let marked = picture(&story, Some(failure));
    let scenario = in_english(|| scenario_text(&story, broken, failure));
    let guarantees = GUARANTEES.iter().enumerate();
    let choices = guarantees.map(|(choice, guarantee)| AnswerChoice {
        words: tr_in("technical term", guarantee.title).to_owned(),
        evidence: Evidence {
            words: if choice == correct {
                why.clone()
            } else {
                sentences(&[
                    tr(guarantee.when_kept),
                    &tr!("But {sentence}", sentence = why),
                ])
            },
            picture: marked.clone(),
            proof: Some(Witness::Run(scenario.clone())),
            asked: None,
            lesson: Paragraph::PromisesToOnePerson,
        },
    });
    let (given, terms) = if is_set {
        (
            tr!(
                "The only data item is a set, the cart. It starts empty. Time runs down, and a stripe shows that a copy has an item."
            ),
            TERMS_FOR_SET,
        )
    } else {
        (
            tr!(
                "Time runs down, and all keys start at 0. A stripe shows that a copy has a write. A promise can break at a copy even if no read shows it."
            ),
            TERMS_FOR_KEYS,
        )
    };
    Question {
        kind: QuestionKind::Promise,
        seed,
        ask: tr!("Which promise broke in this run?"),
        given: given.to_owned(),
        picture: picture(&story, None),
        choices: choices.collect(),
        key: correct,
        terms,
        facts: story.facts(),
    }
}

/// A write, and then the other writes, three reads and the arrivals in a random order. `None` if an arrival brings nothing new.
fn random_steps(
    rng: &mut Rng,
    people: usize,
    writes: usize,
    arrivals: usize,
) -> Option<Vec<PromiseStep>> {
    let rest = [
        vec![Action::Write; writes - 1],
        vec![Action::Read; 3],
        vec![Action::Arrival; arrivals],
    ]
    .concat();
    let mut steps: Vec<PromiseStep> = Vec::new();
    for action in [vec![Action::Write], rng.sample(&rest, rest.len())].concat() {
        let earlier_writes = Vec::from_iter(writes_in(&steps).copied());
        let (person, copy) = (rng.below(people), rng.below(COPY_COUNT));
        let (person, key, value) = if action == Action::Write {
            (person, KEYS[earlier_writes.len()], earlier_writes.len() + 1)
        } else {
            let write = rng.choose(&earlier_writes);
            let has_write = copy_has(&steps, copy, write.key);
            match action {
                Action::Arrival if has_write => return None,
                Action::Arrival => (write.person, write.key, write.value),
                _ => (person, write.key, if has_write { write.value } else { 0 }),
            }
        };
        steps.push(PromiseStep {
            action,
            person,
            copy,
            key,
            value,
        });
    }
    Some(steps)
}

fn writes_in(steps: &[PromiseStep]) -> impl Iterator<Item = &PromiseStep> {
    steps.iter().filter(|step| step.action == Action::Write)
}

/// Whether a copy has the write of a key after these steps.
fn copy_has(steps: &[PromiseStep], copy: usize, key: char) -> bool {
    let mut steps = steps.iter();
    steps.any(|step| step.action != Action::Read && (step.copy, step.key) == (copy, key))
}

impl Guarantee {
    fn checks(&self, story: &PromiseStory) -> Vec<Check> {
        let binds_writes = self.later == Action::Write;
        let (steps, mut checks) = (&story.steps, Vec::new());
        for (later, second) in steps.iter().enumerate() {
            if second.action != self.later {
                continue;
            }
            let is_effect = |index: &usize| {
                let step = steps[*index];
                *index == later
                    || (binds_writes && step.action == Action::Arrival && step.key == second.key)
            };
            for (earlier, first) in steps[..later].iter().enumerate() {
                if first.person != second.person || first.action != self.earlier {
                    continue;
                }
                let is_bound = |key: &char| binds_writes || story.is_set || *key == second.key;
                for required in story.keys_of(earlier).into_iter().filter(is_bound) {
                    for effect in (later..steps.len()).filter(is_effect) {
                        let fails = !copy_has(&steps[..effect], steps[effect].copy, required);
                        checks.push(Check {
                            earlier,
                            required,
                            later,
                            effect,
                            fails,
                        });
                    }
                }
            }
        }
        checks
    }

    fn explain(&self, story: &PromiseStory, failure: Check) -> String {
        let who = display_name(PEOPLE[story.steps[failure.earlier].person]);
        let (old, new) = (
            story.value_text(failure.earlier),
            story.value_text(failure.later),
        );
        if self.later == Action::Read {
            return match (self.earlier, story.is_set) {
                (Action::Write, true) => tr!("{who} adds {old}, and later reads {new}."),
                (Action::Write, false) => tr!("{who} writes {old}, and later reads {new}."),
                _ => tr!("{who} reads {old}, and later reads {new}."),
            };
        }
        let copy = display_name(COPIES[story.steps[failure.effect].copy]);
        let missed = if story.is_set {
            failure.required.to_string()
        } else {
            old.clone()
        };
        match (self.earlier, story.is_set) {
            (Action::Write, true) => {
                tr!("{who} adds {old} before adding {new}, and {copy} gets {new} without {missed}.")
            }
            (Action::Write, false) => tr!(
                "{who} writes {old} before writing {new}, and {copy} gets {new} without {missed}."
            ),
            (_, true) => tr!(
                "{who} reads {old} before adding {new}, and {copy} gets {new} without {missed}."
            ),
            (_, false) => tr!(
                "{who} reads {old} before writing {new}, and {copy} gets {new} without {missed}."
            ),
        }
    }
}

impl PromiseStory {
    /// The keys of the writes that a step makes, delivers or returns.
    fn keys_of(&self, index: usize) -> Vec<char> {
        let step = self.steps[index];
        let is_shown = |key: &char| {
            if self.is_set && step.action == Action::Read {
                copy_has(&self.steps[..index], step.copy, *key)
            } else {
                *key == step.key && step.value > 0
            }
        };
        KEYS.into_iter().filter(is_shown).collect()
    }

    /// Whether the answer holds for a student who looks only at the reads, and for one who looks only at the copy that a person
    /// asks. Everybody takes part, so that their number tells nothing, and a copy sends its writes in order, as a leader does.
    fn is_fair(&self, failure: Check) -> bool {
        let (steps, later) = (&self.steps, self.steps[failure.later]);
        let exposes_failure = |index: usize| {
            let keys = self.keys_of(index);
            steps[index].action == Action::Read
                && keys.contains(&later.key)
                && !keys.contains(&failure.required)
        };
        let writes = || writes_in(steps);
        let overtakes = |(index, step): (usize, &PromiseStep)| {
            let origin = writes()
                .find(|write| write.key == step.key)
                .unwrap_or(step)
                .copy;
            let mut older =
                writes().filter(|write| write.copy == origin && write.value < step.value);
            step.action == Action::Arrival
                && older.any(|write| !copy_has(&steps[..index], step.copy, write.key))
        };
        failure.effect == failure.later
            && (later.action == Action::Read || (0..steps.len()).any(exposes_failure))
            && (0..PEOPLE.len()).all(|person| steps.iter().any(|step| step.person == person))
            && !steps.iter().enumerate().any(overtakes)
    }

    fn facts(self) -> Facts {
        if !self.is_set {
            return Facts(Setting::Promise { steps: self.steps });
        }
        let steps = self.steps.iter().enumerate().map(|(index, step)| SetStep {
            action: step.action,
            person: step.person,
            copy: step.copy,
            items: self.keys_of(index),
        });
        Facts(Setting::PromiseOnSet {
            steps: steps.collect(),
        })
    }

    /// What a step writes or reads: "x = 1", or in a set "x" and "{x, y}".
    fn value_text(&self, index: usize) -> String {
        let step = self.steps[index];
        match (self.is_set, step.action) {
            (false, _) => format!("{} = {}", step.key, step.value),
            (true, Action::Read) => {
                let items = Vec::from_iter(self.keys_of(index).into_iter().map(String::from));
                format!("{{{}}}", items.join(", "))
            }
            (true, _) => step.key.to_string(),
        }
    }

    fn describe_step(&self, index: usize) -> String {
        let (step, what) = (self.steps[index], self.value_text(index));
        let [who, copy] = [PEOPLE[step.person], COPIES[step.copy]].map(display_name);
        match step.action {
            Action::Write if self.is_set => tr!("{who} adds {what} at {copy}."),
            Action::Write => tr!("{who} writes {what} at {copy}."),
            Action::Read => tr!("{who} reads {what} at {copy}."),
            Action::Arrival => tr!("{what} reaches {copy}."),
        }
    }
}

/// The story as a scenario in the text form.
fn scenario_text(story: &PromiseStory, broken: &Guarantee, failure: Check) -> String {
    let mut text = if story.is_set {
        let (title, copies) = (broken.title, COPIES[..COPY_COUNT].join(", "));
        format!("version 1\ntitle {title}\nleaders {copies}  merge\nstart cart = {{}}\n")
    } else {
        let writes = writes_in(&story.steps);
        let start = Vec::from_iter(writes.map(|write| format!("{} = 0", write.key))).join(", ");
        scenario_header(broken.title, COPY_COUNT, 1, 1, &start)
    };
    for (index, step) in story.steps.iter().enumerate() {
        let (person, copy, what) = (
            PEOPLE[step.person],
            COPIES[step.copy],
            story.value_text(index),
        );
        text += &match (step.action, story.is_set) {
            (Action::Write, false) => {
                format!("{person} writes {what} via {copy} reaching {copy}\n")
            }
            (Action::Write, true) => {
                format!("{person} adds {what} to cart via {copy} reaching {copy}\n")
            }
            (Action::Read, false) => format!(
                "{person} reads {} from {copy} gets {}\n",
                step.key, step.value
            ),
            (Action::Read, true) => format!("{person} reads cart from {copy} gets {what}\n"),
            (Action::Arrival, false) => format!("{what} reaches {copy}\n"),
            (Action::Arrival, true) => format!("cart = {what} reaches {copy}\n"),
        };
        if index == failure.effect {
            text += &format!("say {}\n", broken.explain(story, failure));
        }
    }
    text + &format!("expect broken {}\n", broken.name)
}

/// Draws a column for each copy, and a row for each step.
fn picture(story: &PromiseStory, failure: Option<Check>) -> Illustration {
    const TOP: i32 = 26;
    let steps = &story.steps;
    let descriptions = (0..steps.len()).map(|index| story.describe_step(index));
    let mut picture = Illustration::new(sentences(&Vec::from_iter(descriptions)));
    let x_of = |copy: usize| 106 + 100 * copy as i32;
    let y_of =
        |index: usize| TOP + (2 * index as i32 + 1) * (HEIGHT - TOP) / (2 * steps.len() as i32);
    let hue = |step: &PromiseStep| {
        if story.is_set && step.action == Action::Read {
            "read"
        } else {
            value_hue(step.value)
        }
    };
    let width = if story.is_set { 98 } else { 88 };
    let stripe_x = |step: &PromiseStep| x_of(step.copy) + 8 * (step.value as i32 - 2);
    if let Some(failure) = failure {
        for step in [failure.earlier, failure.later, failure.effect] {
            picture.highlight((180, y_of(step)), (354, 31));
        }
    }
    for (copy, name) in COPIES[..COPY_COUNT].iter().enumerate() {
        picture.bold((x_of(copy), 13), 14, "ink", display_name(name));
        let column = format!("M{} {TOP}V{HEIGHT}h30V{TOP}z", x_of(copy) - 15);
        picture.shape(&column, "sunken", "rule");
    }
    for (index, step) in steps.iter().enumerate() {
        if step.action != Action::Read {
            let stripe = format!("M{} {}V{HEIGHT}h4V{1}z", stripe_x(step) - 2, y_of(index));
            picture.shape(&stripe, hue(step), hue(step));
        }
    }
    for (index, step) in steps.iter().enumerate() {
        let (x, y, what) = (x_of(step.copy), y_of(index), story.value_text(index));
        let (pill, label) = match step.action {
            Action::Write if story.is_set => (
                Pill::Filled,
                tr!(context: "short label in a picture", "adds {what}"),
            ),
            Action::Write => (Pill::Filled, what),
            Action::Read if story.is_set => (
                Pill::Hollow,
                tr!(context: "short label in a picture", "reads {what}"),
            ),
            Action::Read => (
                Pill::Hollow,
                tr!(context: "short label in a picture", "reads {key}: {value}", key = step.key, value = step.value),
            ),
            Action::Arrival => {
                let write = steps
                    .iter()
                    .find(|write| write.key == step.key)
                    .unwrap_or(step);
                let (from, side) = (stripe_x(write), (x - x_of(write.copy)).signum());
                let to = stripe_x(step) - 4 * side;
                picture.arrow((from, y), (to, y), hue(step), Line::Solid);
                picture.pill((x - 50 * side, y), (48, 20), hue(step), Pill::Dashed, &what);
                continue;
            }
        };
        picture.heading((10, y), display_name(PEOPLE[step.person]));
        picture.pill((x, y), (width, 23), hue(step), pill, &label);
    }
    picture
}
