//! Which promise broke in this run? People use three copies, and exactly one of the four session guarantees breaks.
//!
//! Each of x, y and z is written once, so no write replaces another. In version 1 they are keys, and a read asks for one of
//! them. But some books define the guarantees for a single data item. So in version 2 they are the items of one set, and a
//! read returns all that its copy has.

use serde::Serialize;
use text::language::{in_english, sentences, tr_in};
use text::{msg, tr};

use super::{CHOICES, COPIES, Facts, KEYS, PEOPLE, Setting, run_head, shown_name, term};
use crate::dice::Dice;
use crate::drawing::{HEIGHT, HUES, INITIAL, Illustration, Line, Pill};
use crate::{
    AnswerChoice, DefinedTerm, Evidence, Paragraph, Question, QuestionKind, QuestionVersion,
    Witness,
};

const COPY_COUNT: usize = 3;

/// A session guarantee, after Terry et al. (1994).
struct Guarantee {
    name: &'static str,
    title: &'static str,
    /// Whether a person's earlier writes count, or else the writes that the person has read.
    follows_writes: bool,
    /// Whether it binds the person's later writes, or else the later reads.
    binds_writes: bool,
    kept: &'static str,
}

const GUARANTEES: [Guarantee; CHOICES] = [
    Guarantee {
        name: "read_your_writes",
        title: msg!(context: "technical term", "Read your writes"),
        follows_writes: true,
        binds_writes: false,
        kept: msg!("Nobody misses their own write."),
    },
    Guarantee {
        name: "monotonic_reads",
        title: msg!(context: "technical term", "Monotonic reads"),
        follows_writes: false,
        binds_writes: false,
        kept: msg!("Nobody reads a new value and then the old one."),
    },
    Guarantee {
        name: "monotonic_writes",
        title: msg!(context: "technical term", "Monotonic writes"),
        follows_writes: true,
        binds_writes: true,
        kept: msg!("Each copy gets a person’s writes in their order."),
    },
    Guarantee {
        name: "writes_follow_reads",
        title: msg!(context: "technical term", "Writes follow reads"),
        follows_writes: false,
        binds_writes: true,
        kept: msg!("No copy gets a write before what its writer had read."),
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

/// Steps, and what x, y and z are in them.
struct PromiseStory {
    steps: Vec<StoryStep>,
    is_set: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct StoryStep {
    action: Action,
    /// For an arrival: who has made the write.
    person: usize,
    copy: usize,
    key: char,
    value: usize,
}

/// A step on a set, as the facts have it.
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

/// Steps that test a guarantee, by their places.
#[derive(Clone, Copy)]
struct Test {
    /// The person writes or sees a value.
    earlier: usize,
    /// Which one that is.
    known: char,
    /// The same person reads or writes.
    later: usize,
    /// That takes effect at a copy.
    effect: usize,
    /// Whether this copy lacks the earlier value.
    fails: bool,
}

pub fn question(version: QuestionVersion, seed: u64, dice: &mut Dice) -> Question {
    let key = dice.below(CHOICES);
    let (is_set, people, (writes, arrivals)) = match version {
        QuestionVersion::One => (false, 2, dice.one_of(&[(2, 1), (2, 2), (3, 1)])),
        // Only a third person can see "writes follow reads" break without missing something of their own.
        QuestionVersion::Two | QuestionVersion::Three => (true, 3, (3, 1)),
    };
    let broken = &GUARANTEES[key];
    let (story, failure) = dice.until(|dice| {
        let steps = draw(dice, people, writes, arrivals)?;
        let story = PromiseStory { steps, is_set };
        let failure = broken.tests(&story).into_iter().find(|test| test.fails)?;
        if is_set && !story.is_fair(failure) {
            return None;
        }
        let tests = GUARANTEES.each_ref().map(|it| it.tests(&story));
        let failures = tests.iter().flatten().filter(|test| test.fails).count();
        // If only one guarantee were tested, it would be the key without a look at the values.
        let tested = tests.iter().filter(|tests| !tests.is_empty()).count();
        (failures == 1 && tested >= 3).then_some((story, failure))
    });
    let (why, marked) = (broken.why(&story, failure), picture(&story, Some(failure)));
    let run = in_english(|| run(&story, broken, failure));
    let choices = GUARANTEES
        .iter()
        .enumerate()
        .map(|(choice, it)| AnswerChoice {
            words: tr_in("technical term", it.title).to_owned(),
            evidence: Evidence {
                words: if choice == key {
                    why.clone()
                } else {
                    sentences(&[tr(it.kept), &tr!("But {sentence}", sentence = why)])
                },
                picture: marked.clone(),
                proof: Some(Witness::Run(run.clone())),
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
        key,
        terms,
        facts: story.facts(),
    }
}

fn draw(dice: &mut Dice, people: usize, writes: usize, arrivals: usize) -> Option<Vec<StoryStep>> {
    let rest = [
        vec![Action::Write; writes - 1],
        vec![Action::Read; 3],
        vec![Action::Arrival; arrivals],
    ]
    .concat();
    let mut steps: Vec<StoryStep> = Vec::new();
    for action in [vec![Action::Write], dice.some_of(&rest, rest.len())].concat() {
        let made = Vec::from_iter(
            steps
                .iter()
                .copied()
                .filter(|it| it.action == Action::Write),
        );
        let (person, copy) = (dice.below(people), dice.below(COPY_COUNT));
        steps.push(if action == Action::Write {
            let (key, value) = (KEYS[made.len()], made.len() + 1);
            StoryStep {
                action,
                person,
                copy,
                key,
                value,
            }
        } else {
            let write = dice.one_of(&made);
            match (action, has(&steps, copy, write.key)) {
                (Action::Arrival, true) => return None,
                (Action::Arrival, false) => StoryStep {
                    action,
                    copy,
                    ..write
                },
                (_, true) => StoryStep {
                    action,
                    person,
                    copy,
                    ..write
                },
                (_, false) => StoryStep {
                    action,
                    person,
                    copy,
                    value: 0,
                    ..write
                },
            }
        });
    }
    Some(steps)
}

/// Whether a copy has the write of a key after these steps.
fn has(steps: &[StoryStep], copy: usize, key: char) -> bool {
    let mut steps = steps.iter();
    steps.any(|it| it.action != Action::Read && (it.copy, it.key) == (copy, key))
}

impl Guarantee {
    fn tests(&self, story: &PromiseStory) -> Vec<Test> {
        let action = |writes| if writes { Action::Write } else { Action::Read };
        let (steps, mut tests) = (&story.steps, Vec::new());
        for (later, second) in steps.iter().enumerate() {
            if second.action != action(self.binds_writes) {
                continue;
            }
            let is_effect = |place: &usize| {
                let step = steps[*place];
                *place == later
                    || (self.binds_writes
                        && step.action == Action::Arrival
                        && step.key == second.key)
            };
            for (earlier, first) in steps[..later].iter().enumerate() {
                if first.person != second.person || first.action != action(self.follows_writes) {
                    continue;
                }
                let is_bound = |key: &char| self.binds_writes || story.is_set || *key == second.key;
                for known in story.shown(earlier).into_iter().filter(is_bound) {
                    for effect in (later..steps.len()).filter(is_effect) {
                        let fails = !has(&steps[..effect], steps[effect].copy, known);
                        tests.push(Test {
                            earlier,
                            known,
                            later,
                            effect,
                            fails,
                        });
                    }
                }
            }
        }
        tests
    }

    fn why(&self, story: &PromiseStory, failure: Test) -> String {
        let who = shown_name(PEOPLE[story.steps[failure.earlier].person]);
        let (old, new) = (story.what(failure.earlier), story.what(failure.later));
        if !self.binds_writes {
            return match (self.follows_writes, story.is_set) {
                (true, true) => tr!("{who} adds {old}, and later reads {new}."),
                (true, false) => tr!("{who} writes {old}, and later reads {new}."),
                (false, _) => tr!("{who} reads {old}, and later reads {new}."),
            };
        }
        let copy = shown_name(COPIES[story.steps[failure.effect].copy]);
        let missed = if story.is_set {
            failure.known.to_string()
        } else {
            old.clone()
        };
        match (self.follows_writes, story.is_set) {
            (true, true) => {
                tr!("{who} adds {old} before adding {new}, and {copy} gets {new} without {missed}.")
            }
            (true, false) => tr!(
                "{who} writes {old} before writing {new}, and {copy} gets {new} without {missed}."
            ),
            (false, true) => tr!(
                "{who} reads {old} before adding {new}, and {copy} gets {new} without {missed}."
            ),
            (false, false) => tr!(
                "{who} reads {old} before writing {new}, and {copy} gets {new} without {missed}."
            ),
        }
    }
}

impl PromiseStory {
    /// The writes that a step makes, brings or returns.
    fn shown(&self, place: usize) -> Vec<char> {
        let step = self.steps[place];
        let is_shown = |key: &char| {
            if self.is_set && step.action == Action::Read {
                has(&self.steps[..place], step.copy, *key)
            } else {
                *key == step.key && step.value > 0
            }
        };
        KEYS.into_iter().filter(is_shown).collect()
    }

    /// Whether the key holds for a student who looks only at the reads, and for one who looks only at the copy that a person
    /// asks. Everybody takes part, so that their number tells nothing, and a copy sends its writes in order, as a leader does.
    fn is_fair(&self, failure: Test) -> bool {
        let (steps, later) = (&self.steps, self.steps[failure.later]);
        let shows_it = |place: usize| {
            let shown = self.shown(place);
            steps[place].action == Action::Read
                && shown.contains(&later.key)
                && !shown.contains(&failure.known)
        };
        let writes = || steps.iter().filter(|it| it.action == Action::Write);
        let overtakes = |(place, step): (usize, &StoryStep)| {
            let origin = writes().find(|it| it.key == step.key).unwrap_or(step).copy;
            let mut older = writes().filter(|it| it.copy == origin && it.value < step.value);
            step.action == Action::Arrival
                && older.any(|it| !has(&steps[..place], step.copy, it.key))
        };
        failure.effect == failure.later
            && (later.action == Action::Read || (0..steps.len()).any(shows_it))
            && (0..PEOPLE.len()).all(|person| steps.iter().any(|it| it.person == person))
            && !steps.iter().enumerate().any(overtakes)
    }

    fn facts(self) -> Facts {
        if !self.is_set {
            return Facts(Setting::Promise { steps: self.steps });
        }
        let steps = self.steps.iter().enumerate().map(|(place, step)| SetStep {
            action: step.action,
            person: step.person,
            copy: step.copy,
            items: self.shown(place),
        });
        Facts(Setting::PromiseOnSet {
            steps: steps.collect(),
        })
    }

    /// What a step writes or reads: "x = 1", or in a set "x" and "{x, y}".
    fn what(&self, place: usize) -> String {
        let step = self.steps[place];
        match (self.is_set, step.action) {
            (false, _) => format!("{} = {}", step.key, step.value),
            (true, Action::Read) => {
                let items = Vec::from_iter(self.shown(place).into_iter().map(String::from));
                format!("{{{}}}", items.join(", "))
            }
            (true, _) => step.key.to_string(),
        }
    }

    fn describe_step(&self, place: usize) -> String {
        let (step, what) = (self.steps[place], self.what(place));
        let [who, copy] = [PEOPLE[step.person], COPIES[step.copy]].map(shown_name);
        match step.action {
            Action::Write if self.is_set => tr!("{who} adds {what} at {copy}."),
            Action::Write => tr!("{who} writes {what} at {copy}."),
            Action::Read => tr!("{who} reads {what} at {copy}."),
            Action::Arrival => tr!("{what} reaches {copy}."),
        }
    }
}

fn run(story: &PromiseStory, broken: &Guarantee, failure: Test) -> String {
    let mut run = if story.is_set {
        let (title, copies) = (broken.title, COPIES[..COPY_COUNT].join(", "));
        format!("version 1\ntitle {title}\nleaders {copies}  merge\nstart cart = {{}}\n")
    } else {
        let writes = story.steps.iter().filter(|it| it.action == Action::Write);
        let start = Vec::from_iter(writes.map(|it| format!("{} = 0", it.key))).join(", ");
        run_head(broken.title, COPY_COUNT, 1, 1, &start)
    };
    for (place, step) in story.steps.iter().enumerate() {
        let (person, copy, what) = (PEOPLE[step.person], COPIES[step.copy], story.what(place));
        run += &match (step.action, story.is_set) {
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
        if place == failure.effect {
            run += &format!("say {}\n", broken.why(story, failure));
        }
    }
    run + &format!("expect broken {}\n", broken.name)
}

/// A column for each copy, and a row for each step.
fn picture(story: &PromiseStory, failure: Option<Test>) -> Illustration {
    const TOP: i32 = 26;
    let steps = &story.steps;
    let told = (0..steps.len()).map(|place| story.describe_step(place));
    let mut picture = Illustration::new(sentences(&Vec::from_iter(told)));
    let x_of = |copy: usize| 106 + 100 * copy as i32;
    let y_of =
        |place: usize| TOP + (2 * place as i32 + 1) * (HEIGHT - TOP) / (2 * steps.len() as i32);
    let hue = |step: &StoryStep| {
        if story.is_set && step.action == Action::Read {
            "read"
        } else {
            step.value
                .checked_sub(1)
                .map_or(INITIAL, |write| HUES[write])
        }
    };
    let width = if story.is_set { 98 } else { 88 };
    let stripe_x = |step: &StoryStep| x_of(step.copy) + 8 * (step.value as i32 - 2);
    for place in failure
        .iter()
        .flat_map(|it| [it.earlier, it.later, it.effect])
    {
        picture.halo((180, y_of(place)), (354, 31));
    }
    for (copy, name) in COPIES[..COPY_COUNT].iter().enumerate() {
        picture.bold((x_of(copy), 13), 14, "ink", shown_name(name));
        let column = format!("M{} {TOP}V{HEIGHT}h30V{TOP}z", x_of(copy) - 15);
        picture.shape(&column, "sunken", "rule");
    }
    for (place, step) in steps
        .iter()
        .enumerate()
        .filter(|(_, it)| it.action != Action::Read)
    {
        let stripe = format!("M{} {}V{HEIGHT}h4V{1}z", stripe_x(step) - 2, y_of(place));
        picture.shape(&stripe, hue(step), hue(step));
    }
    for (place, step) in steps.iter().enumerate() {
        let (x, y, what) = (x_of(step.copy), y_of(place), story.what(place));
        let (pill, words) = match step.action {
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
                let write = steps.iter().find(|it| it.key == step.key).unwrap_or(step);
                let (from, side) = (stripe_x(write), (x - x_of(write.copy)).signum());
                picture.arrow(
                    (from, y),
                    (stripe_x(step) - 4 * side, y),
                    hue(step),
                    Line::Solid,
                );
                picture.pill((x - 50 * side, y), (48, 20), hue(step), Pill::Dashed, &what);
                continue;
            }
        };
        picture.heading((10, y), shown_name(PEOPLE[step.person]));
        picture.pill((x, y), (width, 23), hue(step), pill, &words);
    }
    picture
}
