//! Questions about durability: which orders survive when machines break? An order survives if one machine that has it does.
//!
//! A *story* is a short random list of steps (writes, reads, faults) on a few replicas, which are called *copies*. Simulating it
//! gives the answer. The four choices are the answers of four similar stories: `shared` yields the same random numbers for each of
//! them, and `rng` different ones. A generator returns `None` to reject its story.
//! An *order* is a purchase in a shop: a write of one product, such as "tea". The texts call a copy a machine.

use text::language::{listed, sentences};
use text::{msg, tr};

use super::replay::StoryRun;
use super::story::{Datum, Rule, Step, Story};
use super::{
    BREAKS, CLIENTS, CellMark, PRODUCTS, QuestionForm, QuestionSubject, Solved, display_item,
    items_choice, sample_copies,
};
use crate::Paragraph;
use crate::kinds::{COPIES, term};
use crate::rng::Rng;

const MACHINES: [usize; 4] = [0, 1, 2, 3];
const GIVEN: &str =
    msg!("Read the steps from the top. A machine has an order only if the picture shows it there.");

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            prompt: msg!("Which orders survive?"),
            weight: 1,
            fixed_choices: None,
            generate: survivors,
        },
        QuestionForm {
            prompt: msg!("Which two machines may break?"),
            weight: 1,
            fixed_choices: None,
            generate: expendable_pair,
        },
    ],
    terms: &[
        BREAKS,
        term(
            msg!(context: "technical term", "Survives"),
            msg!("A machine that works still has the order."),
        ),
    ],
};

/// A story in which each order is written to one or two machines. One of them may reach another machine later.
fn random_orders(products: &[&'static str], rng: &mut Rng) -> Story {
    let steps = products.iter().zip(CLIENTS).map(|(item, who)| {
        let count = rng.choose(&[1, 2, 2, 2]);
        let copies = rng.sample(&MACHINES, count);
        Step::write(who, Datum::Order(item), copies[0], copies[1..].to_vec())
    });
    let mut story = Story::new(&COPIES[..MACHINES.len()], Rule::Plain, steps.collect());
    // Each step so far is a write, so `write` is also the index of a step. `reached(write, step)` lists who has it by then.
    let (write, copy) = (rng.below(products.len()), rng.choose(&MACHINES));
    if !story.reached(write, write).contains(&copy) {
        story.steps.push(Step::Arrival { write, copy });
    }
    story
}

/// Marks for the picture: a ring, green if `is_good`, around every cell in these machines' columns.
fn rings(story: &Story, copies: &[usize], is_good: bool) -> Vec<CellMark> {
    let steps = 0..story.steps.len();
    let cells = steps.flat_map(|step| copies.iter().map(move |copy| (step, *copy)));
    Vec::from_iter(cells.map(|(step, copy)| CellMark::ring(step, copy, is_good)))
}

fn still_on(story: &Story, item: &str, copies: &[usize]) -> String {
    let (product, machines) = (display_item(item), listed(&story.display_names(copies)));
    tr!("There is still {product} on {machines}.")
}

fn survivors(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let count = shared.between(3, 4);
    let products = shared.sample(&PRODUCTS, count);
    let mut story = random_orders(&products, rng);
    // Two or three machines break.
    let broken = sample_copies(rng, &MACHINES, 2, 3);
    story
        .steps
        .extend(broken.iter().map(|copy| Step::Break { copy: *copy }));
    let run = StoryRun::new(&story)?;
    let why = products.iter().map(|item| match &run.holders(item)[..] {
        [] => tr!(
            "No machine with {product} is left.",
            product = display_item(item)
        ),
        holders => still_on(&story, item, holders),
    });
    let intact = Vec::from_iter(MACHINES.into_iter().filter(|copy| !broken.contains(copy)));
    let kept = products.iter().filter(|item| !run.holders(item).is_empty());
    Some(Solved {
        given: tr(GIVEN).to_owned(),
        answer: items_choice(&Vec::from_iter(kept)),
        reasons: why.collect(),
        marks: rings(&story, &intact, true),
        lesson: Paragraph::AddACopy,
        story,
    })
}

/// Finds the pair of machines that can break without losing an order. `None` unless there is exactly one such pair.
fn expendable_pair(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let products = shared.sample(&PRODUCTS, 4);
    let story = random_orders(&products, rng);
    let run = StoryRun::new(&story)?;
    let holders = Vec::from_iter(products.iter().map(|item| run.holders(item)));
    let without = |copies: &[usize], pair: [usize; 2]| {
        Vec::from_iter(copies.iter().copied().filter(|copy| !pair.contains(copy)))
    };
    let pairs = MACHINES
        .into_iter()
        .flat_map(|last| (0..last).map(move |first| [first, last]));
    let expendable = pairs.filter(|pair| {
        holders
            .iter()
            .all(|copies| !without(copies, *pair).is_empty())
    });
    let [pair] = Vec::from_iter(expendable)[..] else {
        return None;
    };
    let answer = listed(&story.display_names(&pair));
    let orders = products.iter().zip(&holders);
    let remaining = orders.map(|(item, holders)| still_on(&story, item, &without(holders, pair)));
    Some(Solved {
        given: sentences(&[
            tr!("Both break after the last step, and every order must survive."),
            tr(GIVEN),
        ]),
        reasons: vec![
            tr!("Suppose that {two_machines} break.", two_machines = answer),
            sentences(&Vec::from_iter(remaining)),
            tr!("With any other pair, some order is lost.").to_owned(),
        ],
        answer,
        marks: rings(&story, &without(&MACHINES, pair), true),
        lesson: Paragraph::AddACopy,
        story,
    })
}
