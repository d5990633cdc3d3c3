//! Which promise broke in this run? Two people use three copies, and exactly one of the four session guarantees breaks.
//!
//! Each key is written once. So no write replaces another, and all books agree on the verdicts.

use serde::Serialize;

use super::{CHOICES, COPIES, Facts, KEYS, PEOPLE, Setting, run_head};
use crate::dice::Dice;
use crate::drawing::{HEIGHT, HUES, INITIAL, Illustration, Line, Pill};
use crate::{AnswerChoice, Evidence, Question, QuestionKind, Witness};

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
        title: "Read your writes",
        follows_writes: true,
        binds_writes: false,
        kept: "Nobody misses their own write.",
    },
    Guarantee {
        name: "monotonic_reads",
        title: "Monotonic reads",
        follows_writes: false,
        binds_writes: false,
        kept: "Nobody reads a new value and then the old one.",
    },
    Guarantee {
        name: "monotonic_writes",
        title: "Monotonic writes",
        follows_writes: true,
        binds_writes: true,
        kept: "Each copy gets a person’s writes in their order.",
    },
    Guarantee {
        name: "writes_follow_reads",
        title: "Writes follow reads",
        follows_writes: false,
        binds_writes: true,
        kept: "No copy gets a write before what its writer had read.",
    },
];

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct StoryStep {
    action: Action,
    /// For an arrival: who has made the write.
    person: usize,
    copy: usize,
    key: char,
    value: usize,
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
    /// The same person reads or writes.
    later: usize,
    /// That takes effect at a copy.
    effect: usize,
    /// Whether this copy lacks the earlier value.
    fails: bool,
}

pub fn question(seed: u64, dice: &mut Dice) -> Question {
    let key = dice.below(CHOICES);
    let (writes, arrivals) = dice.one_of(&[(2, 1), (2, 2), (3, 1)]);
    let (steps, failure) = dice.until(|dice| {
        let steps = draw(dice, writes, arrivals)?;
        let tests = GUARANTEES.each_ref().map(|it| it.tests(&steps));
        let failures = Vec::from_iter(tests.iter().flatten().filter(|test| test.fails));
        let failure = *tests[key].iter().find(|test| test.fails)?;
        // If only one guarantee were tested, it would be the key without a look at the values.
        let tested = tests.iter().filter(|tests| !tests.is_empty()).count();
        (failures.len() == 1 && tested >= 3).then_some((steps, failure))
    });
    let broken = &GUARANTEES[key];
    let (why, marked) = (broken.why(&steps, failure), picture(&steps, Some(failure)));
    let run = run(&steps, broken, failure, &why);
    let choices = GUARANTEES
        .iter()
        .enumerate()
        .map(|(choice, it)| AnswerChoice {
            words: it.title.to_owned(),
            evidence: Evidence {
                words: match choice == key {
                    true => why.clone(),
                    false => format!("{} But {why}", it.kept),
                },
                picture: marked.clone(),
                proof: Some(Witness::Run(run.clone())),
            },
        });
    Question {
        kind: QuestionKind::Promise,
        seed,
        ask: "Which promise broke in this run?",
        given: "Time runs down, and all keys start at 0. A stripe shows that a copy has a write."
            .to_owned(),
        picture: picture(&steps, None),
        choices: choices.collect(),
        key,
        facts: Facts(Setting::Promise { steps }),
    }
}

fn draw(dice: &mut Dice, writes: usize, arrivals: usize) -> Option<Vec<StoryStep>> {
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
        let (person, copy) = (dice.below(2), dice.below(COPY_COUNT));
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
    fn tests(&self, steps: &[StoryStep]) -> Vec<Test> {
        let action = |writes| if writes { Action::Write } else { Action::Read };
        let mut tests = Vec::new();
        for (later, second) in steps.iter().enumerate() {
            for (earlier, first) in steps[..later].iter().enumerate() {
                let is_bound = first.person == second.person
                    && first.value > 0
                    && first.action == action(self.follows_writes)
                    && second.action == action(self.binds_writes)
                    && (self.binds_writes || first.key == second.key);
                let is_effect = |place: &usize| {
                    let step = steps[*place];
                    *place == later
                        || (self.binds_writes
                            && step.action == Action::Arrival
                            && step.key == second.key)
                };
                for effect in (later..steps.len()).filter(|place| is_bound && is_effect(place)) {
                    let fails = !has(&steps[..effect], steps[effect].copy, first.key);
                    tests.push(Test {
                        earlier,
                        later,
                        effect,
                        fails,
                    });
                }
            }
        }
        tests
    }

    fn why(&self, steps: &[StoryStep], failure: Test) -> String {
        let (first, second) = (steps[failure.earlier], steps[failure.later]);
        let verb = if self.follows_writes {
            "writes"
        } else {
            "reads"
        };
        let (person, known) = (PEOPLE[first.person], first.pair());
        match self.binds_writes {
            false => format!(
                "{person} {verb} {known}, and later reads {}.",
                second.pair()
            ),
            true => {
                let (copy, new) = (COPIES[steps[failure.effect].copy], second.pair());
                format!(
                    "{person} {verb} {known} before writing {new}, and {copy} gets {new} without {known}."
                )
            }
        }
    }
}

impl StoryStep {
    fn pair(self) -> String {
        format!("{} = {}", self.key, self.value)
    }

    fn told(self) -> String {
        let (person, copy, pair) = (PEOPLE[self.person], COPIES[self.copy], self.pair());
        match self.action {
            Action::Write => format!("{person} writes {pair} at {copy}."),
            Action::Read => format!("{person} reads {pair} at {copy}."),
            Action::Arrival => format!("{pair} reaches {copy}."),
        }
    }
}

fn run(steps: &[StoryStep], broken: &Guarantee, failure: Test, why: &str) -> String {
    let writes = steps.iter().filter(|it| it.action == Action::Write);
    let start = Vec::from_iter(writes.map(|it| format!("{} = 0", it.key))).join(", ");
    let mut run = run_head(broken.title, COPY_COUNT, 1, 1, &start);
    for (place, step) in steps.iter().enumerate() {
        let (person, copy, pair) = (PEOPLE[step.person], COPIES[step.copy], step.pair());
        run += &match step.action {
            Action::Write => format!("{person} writes {pair} via {copy} reaching {copy}\n"),
            Action::Read => format!(
                "{person} reads {} from {copy} gets {}\n",
                step.key, step.value
            ),
            Action::Arrival => format!("{pair} reaches {copy}\n"),
        };
        if place == failure.effect {
            run += &format!("say {why}\n");
        }
    }
    run + &format!("expect broken {}\n", broken.name)
}

/// A column for each copy, and a row for each step.
fn picture(steps: &[StoryStep], failure: Option<Test>) -> Illustration {
    const TOP: i32 = 26;
    let mut picture = Illustration::new(Vec::from_iter(steps.iter().map(|it| it.told())).join(" "));
    let x_of = |copy: usize| 106 + 100 * copy as i32;
    let y_of =
        |place: usize| TOP + (2 * place as i32 + 1) * (HEIGHT - TOP) / (2 * steps.len() as i32);
    let hue = |step: &StoryStep| {
        step.value
            .checked_sub(1)
            .map_or(INITIAL, |write| HUES[write])
    };
    let stripe_x = |step: &StoryStep| x_of(step.copy) + 8 * (step.value as i32 - 2);
    for place in failure
        .iter()
        .flat_map(|it| [it.earlier, it.later, it.effect])
    {
        picture.halo((180, y_of(place)), (354, 31));
    }
    for (copy, name) in COPIES[..COPY_COUNT].iter().enumerate() {
        picture.bold((x_of(copy), 13), 14, "ink", name);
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
        let (x, y) = (x_of(step.copy), y_of(place));
        let (pill, words) = match step.action {
            Action::Write => (Pill::Filled, step.pair()),
            Action::Read => (Pill::Hollow, format!("reads {}: {}", step.key, step.value)),
            Action::Arrival => {
                let write = steps.iter().find(|it| it.key == step.key).unwrap_or(step);
                let (from, side) = (stripe_x(write), (x - x_of(write.copy)).signum());
                picture.arrow(
                    (from, y),
                    (stripe_x(step) - 4 * side, y),
                    hue(step),
                    Line::Solid,
                );
                picture.pill(
                    (x - 50 * side, y),
                    (48, 20),
                    hue(step),
                    Pill::Dashed,
                    &step.pair(),
                );
                continue;
            }
        };
        picture.heading((10, y), PEOPLE[step.person]);
        picture.pill((x, y), (88, 23), hue(step), pill, &words);
    }
    picture
}
