//! Questions about catching up: which writes does a copy fetch, and which does it discard, when it restarts?
//!
//! A *story* is a short random list of steps (writes, reads, faults) on a few replicas, which are called *copies*. Simulating it
//! gives the answer. The four choices are the answers of four similar stories: `shared` yields the same random numbers for each of
//! them, and `rng` different ones. A generator returns `None` to reject its story.
//! An *order* is a purchase in a shop: a write of one product, such as "tea".
//! Copy 0 is the leader, L, and copies 1 and 2 follow it.

use text::language::sentences;
use text::{msg, tr, trn};

use super::failover::orders;
use super::replay::StoryRun;
use super::story::{Datum, Rule, Step, Story};
use super::{
    ASYNCHRONOUS, BREAKS, CLIENTS, CRASHES, CellMark, LEADER, LEADER_AND_FOLLOWERS, PRODUCTS,
    QuestionForm, QuestionSubject, Solved, item_list, items_choice,
};
use crate::Paragraph;
use crate::kinds::term;
use crate::rng::Rng;

const GIVEN: &str = msg!(
    "Replication is asynchronous. A copy that comes back makes its log the same as the leader’s."
);

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            prompt: msg!("What does the follower get when it is back?"),
            weight: 1,
            fixed_choices: None,
            generate: follower,
        },
        QuestionForm {
            prompt: msg!("What does L do when it is back?"),
            weight: 1,
            fixed_choices: None,
            generate: old_leader,
        },
    ],
    terms: &[
        term(
            msg!(context: "technical term", "Log"),
            msg!("The list of all writes that a copy has, oldest first."),
        ),
        term(
            msg!(context: "technical term", "Position"),
            msg!("How far a copy is in the log. It asks only for the writes after that."),
        ),
        ASYNCHRONOUS,
        LEADER,
        CRASHES,
        BREAKS,
    ],
};

/// The orders that a copy has before its restart in the last step, that it drops then, and that it gets.
struct CatchUp {
    had: Vec<String>,
    drops: Vec<String>,
    gets: Vec<String>,
}

fn catch_up(story: &Story, copy: usize) -> Option<CatchUp> {
    let mut run = StoryRun::new(story)?;
    // The restart is the last step, so this is the state just before it.
    let before = run.holdings_after(story.steps.len() - 2).swap_remove(copy);
    let after = run.holdings().swap_remove(copy);
    let difference = |left: &[String], right: &[String]| {
        let orders = story.writes().map(|write| write.datum.label());
        Vec::from_iter(orders.filter(|order| left.contains(order) && !right.contains(order)))
    };
    Some(CatchUp {
        had: difference(&before, &[]),
        drops: difference(&before, &after),
        gets: difference(&after, &before),
    })
}

/// Marks for the picture: a green or red ring around each of these orders, at the leader that took it.
fn rings(story: &Story, products: &[String], is_good: bool) -> Vec<CellMark> {
    let writes = story.writes();
    let marked = writes.filter(|write| products.contains(&write.datum.label()));
    Vec::from_iter(marked.map(|write| CellMark::ring(write.step, write.origin, is_good)))
}

/// A follower fails while it is behind, and restarts.
fn follower(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let (products, copy) = (shared.sample(&PRODUCTS, 5), shared.between(1, 2));
    // How many orders each of the two followers gets. The index is the copy minus 1.
    let mut counts = [rng.between(3, products.len()); 2];
    counts[copy - 1] = rng.between(1, 4);
    let mut steps = orders(&products, &counts);
    let fault = match rng.below(4) {
        0 => Step::Break { copy },
        _ => Step::Crash { copy },
    };
    let lost_disk = fault == Step::Break { copy };
    steps.insert(rng.between(counts[copy - 1], 4), fault);
    steps.push(Step::Restart { copy });
    let story = Story::new(&LEADER_AND_FOLLOWERS[..3], Rule::Async, steps);
    let CatchUp { had, gets, .. } = catch_up(&story, copy)?;
    let name = story.display_name(copy);
    let why_position = if lost_disk {
        tr!("{name} has lost its data, so it is at position 0.")
    } else {
        tr!(
            "{name} still has {products} on its disk, so it is at position {position}.",
            products = item_list(&had),
            position = had.len()
        )
    };
    let products = item_list(&gets);
    Some(Solved {
        given: sentences(&[
            tr(GIVEN),
            tr!("A crash leaves its disk as it is. If it breaks, it comes back empty."),
        ]),
        answer: items_choice(&gets),
        reasons: vec![
            why_position,
            tr!("It gets the rest of the log: {products}."),
        ],
        marks: rings(&story, &gets, true),
        lesson: Paragraph::AskForTheRest,
        story,
    })
}

/// The leader crashes, the follower with the most orders takes over, and the old leader restarts.
fn old_leader(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let products = shared.sample(&PRODUCTS, 5);
    let (before_crash, after_crash) = products.split_at(shared.between(3, 4));
    let (new_leader, count_max) = (rng.between(1, 2), rng.between(0, before_crash.len()));
    let mut counts = [rng.between(0, count_max); 2];
    counts[new_leader - 1] = count_max;
    let mut steps = orders(before_crash, &counts);
    steps.extend([Step::Crash { copy: 0 }, Step::Takeover { copy: new_leader }]);
    let late_orders = after_crash.iter().zip(&CLIENTS[before_crash.len()..]);
    let other_follower = if new_leader == 1 { 2 } else { 1 };
    for (item, who) in late_orders.take(rng.between(0, 3)) {
        steps.push(Step::write(
            who,
            Datum::Order(item),
            new_leader,
            vec![other_follower],
        ));
    }
    steps.push(Step::Restart { copy: 0 });
    let story = Story::new(&LEADER_AND_FOLLOWERS[..3], Rule::Async, steps);
    let CatchUp { drops, gets, .. } = catch_up(&story, 0)?;
    let name = story.display_name(new_leader);
    let why_drops = match &drops[..] {
        [] => tr!("{name} has all that L had, so L drops nothing."),
        drops => trn!(
            drops.len(),
            "{name} never got {products}, so L must drop that.",
            "{name} never got {products}, so L must drop that.",
            products = item_list(drops)
        ),
    };
    let why_gets = match &gets[..] {
        [] => tr!("{name} has taken no order since, so L gets nothing."),
        gets => trn!(
            gets.len(),
            "L gets {products}, which {name} took while L was down.",
            "L gets {products}, which {name} took while L was down.",
            products = item_list(gets)
        ),
    };
    let answer = sentences(&[
        match &drops[..] {
            [] => tr!(context: "what a copy does when it is back", "Drops nothing.").to_owned(),
            drops => {
                tr!(context: "what a copy does when it is back", "Drops {products}.", products = item_list(drops))
            }
        },
        match &gets[..] {
            [] => tr!(context: "what a copy does when it is back", "Gets nothing").to_owned(),
            gets => {
                tr!(context: "what a copy does when it is back", "Gets {products}", products = item_list(gets))
            }
        },
    ]);
    let mut marks = rings(&story, &drops, false);
    marks.extend(rings(&story, &gets, true));
    Some(Solved {
        given: sentences(&[tr(GIVEN), tr!("L comes back as a follower, with its disk.")]),
        answer,
        reasons: vec![why_drops, why_gets],
        marks,
        lesson: Paragraph::TheOldLeaderComesBack,
        story,
    })
}
