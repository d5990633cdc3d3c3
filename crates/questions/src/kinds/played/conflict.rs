//! Questions about multi-leader conflicts: what stays under last write wins, with siblings, and with a merged cart?
//!
//! A *story* is a short random list of steps (writes, reads, faults) on a few replicas, which are called *copies*. Simulating it
//! gives the answer. The four choices are the answers of four similar stories: `shared` yields the same random numbers for each of
//! them, and `rng` different ones. A generator returns `None` to reject its story.
//! Here every copy is a leader.

use text::language::listed;
use text::{msg, tr};

use super::replay::StoryRun;
use super::story::{Datum, Rule, SECONDS_APART, SKEW_SECONDS, START_SECOND, Step, Story, Write};
use super::{CellMark, DIGITS, QuestionForm, QuestionSubject, Solved, display_item, items_choice};
use crate::Paragraph;
use crate::kinds::term;
use crate::rng::Rng;

const LEADERS: [&str; 3] = [
    msg!(context: "name of a person or a city", "New York"),
    msg!(context: "name of a person or a city", "Tokyo"),
    msg!(context: "name of a person or a city", "Paris"),
];
/// The client of each leader.
const CLIENTS: [&str; 3] = [
    msg!(context: "name of a person or a city", "Nora"),
    msg!(context: "name of a person or a city", "Taro"),
    msg!(context: "name of a person or a city", "Paul"),
];
const WRITES: usize = 4;
/// The items that can be in the cart. It starts with the first two.
const CART: [&str; 3] = ["tea", "jam", "egg"];

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            prompt: msg!("Which value stays in the end?"),
            weight: 1,
            fixed_choices: Some(|shared| {
                let numbers = numbers(shared);
                std::array::from_fn(|index| numbers[index].label())
            }),
            generate: last_write,
        },
        QuestionForm {
            prompt: msg!("Which values stay in the end?"),
            weight: 1,
            fixed_choices: None,
            generate: siblings,
        },
        QuestionForm {
            prompt: msg!("What is in the cart in the end?"),
            weight: 1,
            fixed_choices: None,
            generate: merged,
        },
    ],
    terms: &[
        term(
            msg!(context: "technical term", "Conflict"),
            msg!(
                "Two leaders take writes to the same data, and neither has the other’s write yet."
            ),
        ),
        term(
            msg!(context: "technical term", "Last write wins"),
            msg!(
                "Each write gets a timestamp from its leader’s clock. Only the write with the highest one stays."
            ),
        ),
        term(
            msg!(context: "technical term", "Siblings"),
            msg!(
                "Writes that are in conflict all stay. Version vectors tell which writes a leader had."
            ),
        ),
        term(
            msg!(context: "technical term", "Merge"),
            msg!("The leaders join their changes, so that all end with the same cart."),
        ),
    ],
};

/// Writes each datum at a random one of `count` leaders. A write reaches some others at once, and the rest in a final exchange.
/// Once a link has delayed a write, it delays all later ones too, so that they arrive in order.
fn random_story(count: usize, rule: Rule, data: &[Datum], rng: &mut Rng) -> Story {
    let mut is_late = [[false; LEADERS.len()]; LEADERS.len()];
    let writes = data.iter().map(|datum| {
        let from = rng.below(count);
        for is_link_late in &mut is_late[from][..count] {
            *is_link_late |= rng.below(2) == 0;
        }
        let reaches = (0..count).filter(|to| *to != from && !is_late[from][*to]);
        Step::write(CLIENTS[from], *datum, from, reaches.collect())
    });
    let steps = writes.chain([Step::Exchange]).collect();
    Story::new(&LEADERS[..count], rule, steps)
}

fn numbers(shared: &mut Rng) -> Vec<Datum> {
    let digits = shared.sample(&DIGITS, WRITES);
    digits.into_iter().map(Datum::Number).collect()
}

/// The `candidates` that all leaders hold in the end. `None` if the leaders differ.
fn agreed(story: &Story, candidates: &[String]) -> Option<Vec<String>> {
    let mut by_leader = StoryRun::new(story)?.holdings().into_iter().map(|held| {
        let kept = candidates.iter().filter(|value| held.contains(value));
        Vec::from_iter(kept.cloned())
    });
    let first = by_leader.next()?;
    by_leader.all(|kept| kept == first).then_some(first)
}

fn labels(story: &Story) -> Vec<String> {
    Vec::from_iter(story.writes().map(|write| write.datum.label()))
}

/// Marks for the picture: a green or red ring around each write, for whether it stays, and the result at each leader.
fn marks(story: &Story, kept: &[String]) -> Vec<CellMark> {
    let is_kept = |write: &Write| kept.contains(&write.datum.label());
    let ring = |write: Write| CellMark::ring(write.step, write.origin, is_kept(&write));
    story
        .writes()
        .map(ring)
        .chain(outcome(story, kept))
        .collect()
}

/// The final values at each leader, in the last row of the picture. That row follows the writes, so its index is `WRITES`.
fn outcome(story: &Story, kept: &[String]) -> impl Iterator<Item = CellMark> {
    let text = if kept.is_empty() {
        tr!(context: "a shopping cart, one short word", "empty").to_owned()
    } else {
        Vec::from_iter(kept.iter().map(|value| display_item(value))).join(" ")
    };
    (0..story.copies.len()).map(move |copy| CellMark::ring(WRITES, copy, true).with_text(&text))
}

fn last_write(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let mut story = random_story(3, Rule::LastWriteWins, &numbers(shared), rng);
    // How many seconds the clock of each leader is ahead.
    story.clocks = rng.sample(&[-SKEW_SECONDS, 0, 0, SKEW_SECONDS], 3);
    let kept = agreed(&story, &labels(&story))?;
    let stamps = story.writes().map(|write| {
        let stamp = (START_SECOND + write.step * SECONDS_APART) as i32 + story.clocks[write.origin];
        tr!(
            "{stamp} s (value {value})",
            value = write.datum.display_label()
        )
    });
    Some(Solved {
        given: tr!("Three leaders take writes to one value, and the last write wins. The times at the left are true. Each leader uses its own clock.").to_owned(),
        reasons: vec![
            tr!("The timestamps are {stamps}.", stamps = listed(&Vec::from_iter(stamps))),
            tr!("The value {value} has the highest one, so the others are dropped.", value = kept.first()?),
        ],
        answer: kept.concat(),
        marks: marks(&story, &kept),
        lesson: Paragraph::WhichWriteIsTheLast,
        story,
    })
}

fn siblings(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let story = random_story(3, Rule::Siblings, &numbers(shared), rng);
    let kept = agreed(&story, &labels(&story))?;
    let why = story.writes().map(|write| {
        let (what, reached) = (write.datum.label(), story.reached(write.step, write.step));
        let replaces = |next: &Write| next.step > write.step && reached.contains(&next.origin);
        match story.writes().find(replaces) {
            Some(next) if !kept.contains(&what) => {
                let (leader, newer) = (story.display_name(next.origin), next.datum.display_label());
                tr!("{leader} already has {what}, so {newer} replaces it.")
            }
            _ => tr!("No later writer has seen {what}, so it stays."),
        }
    });
    Some(Solved {
        given: tr!("Three leaders take writes to one value, and keep siblings. A write replaces only the values that its leader has at that moment.").to_owned(),
        answer: items_choice(&kept),
        reasons: why.collect(),
        marks: marks(&story, &kept),
        lesson: Paragraph::ChooseARule,
        story,
    })
}

fn merged(_: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let changes = [
        Datum::Removal("tea"),
        Datum::Addition("tea"),
        Datum::Removal("jam"),
        Datum::Addition("jam"),
        Datum::Addition("egg"),
        Datum::Removal("egg"),
    ];
    let data = rng.sample(&changes, WRITES);
    let step_of = |change| data.iter().position(|datum| *datum == change);
    // Nobody removes what was never there.
    if step_of(Datum::Removal("egg"))
        .is_some_and(|step| !data[..step].contains(&Datum::Addition("egg")))
    {
        return None;
    }
    let story = random_story(2, Rule::Merge, &data, rng);
    if (0..2).any(|leader| story.writes().all(|write| write.origin == leader)) {
        return None;
    }
    let kept = agreed(&story, &CART.map(String::from))?;
    let why = CART.into_iter().filter_map(|item| {
        let steps = [Datum::Addition(item), Datum::Removal(item)]
            .map(|change| step_of(change).map(|step| step + 1));
        let product = display_item(item);
        let is_kept = kept.iter().any(|label| label == item);
        Some(match steps {
            [Some(added), Some(removed)] if is_kept => {
                tr!("The leader in step {removed} had not seen the {product} of step {added}, so that {product} stays.")
            }
            _ if is_kept => tr!("Nobody removes {product}."),
            [_, Some(removed)] => {
                tr!("Step {removed} removes {product}, and no new {product} is added after it or elsewhere.")
            }
            _ => return None,
        })
    });
    Some(Solved {
        given: tr!("The cart starts with tea and jam, and two leaders merge their changes. A removal takes out only what its leader has seen. If an item is added again, that is new.").to_owned(),
        answer: items_choice(&kept),
        reasons: why.collect(),
        marks: outcome(&story, &kept).collect(),
        lesson: Paragraph::MergeTheWrites,
        story,
    })
}
