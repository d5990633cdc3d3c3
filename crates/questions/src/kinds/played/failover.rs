//! Questions about failover: who takes over when the leader fails, what is lost, and what if the old leader is still alive?
//!
//! A *story* is a short random list of steps (writes, reads, faults) on a few replicas, which are called *copies*. Simulating it
//! gives the answer. The four choices are the answers of four similar stories: `shared` yields the same random numbers for each of
//! them, and `rng` different ones. A generator returns `None` to reject its story.
//! An *order* is a purchase in a shop: a write of one product, such as "tea". Copy 0 is the first leader, L.

use text::language::{listed, sentences, tr_in};
use text::{msg, tr, trn};

use super::done::rule_text;
use super::replay::StoryRun;
use super::story::{Datum, Rule, Step, Story};
use super::{
    ACKNOWLEDGED, ASYNCHRONOUS, CLIENTS, CRASHES, CellMark, LEADER, LEADER_AND_FOLLOWERS, PRODUCTS,
    QuestionForm, QuestionSubject, SEMI_SYNCHRONOUS, Solved, item_list,
};
use crate::kinds::{display_name, term};
use crate::rng::Rng;
use crate::{DefinedTerm, Paragraph};

const WHO_IS_ACKED: [&str; 4] = [
    msg!(context: "who hears “done”", "Both"),
    msg!(context: "who hears “done”", "Only Alice"),
    msg!(context: "who hears “done”", "Only Bob"),
    msg!(context: "who hears “done”", "Nobody"),
];

/// The replicas elect the new leader.
pub const BY_VOTE: QuestionSubject = QuestionSubject {
    forms: &forms::<true>(),
    terms: &terms(msg!(
        "The machines elect a new leader. It needs the votes of more than half of all machines, its own included. No machine votes for one that has fewer writes."
    )),
};

/// In versions 1 and 2 of the questions, a manager chooses the new leader.
pub const BY_MANAGER: QuestionSubject = QuestionSubject {
    forms: &forms::<false>(),
    terms: &terms(msg!(
        "Here a manager chooses the new leader, without a vote. Of the followers that are up, it takes the one with the most writes."
    )),
};

const fn forms<const HAS_VOTES: bool>() -> [QuestionForm; 2] {
    [
        QuestionForm {
            prompt: msg!("Who takes over, and which acknowledged orders are lost?"),
            // This form has more variations than the other.
            weight: 2,
            fixed_choices: None,
            generate: if HAS_VOTES { election } else { appointment },
        },
        QuestionForm {
            prompt: msg!("Who hears “done”?"),
            weight: 1,
            fixed_choices: Some(|_| std::array::from_fn(who_is_acked)),
            generate: |_, rng| partition(rng, HAS_VOTES),
        },
    ]
}

const fn terms(failover: &'static str) -> [DefinedTerm; 9] {
    [
        term(msg!(context: "technical term", "Failover"), failover),
        term(
            msg!(context: "technical term", "Lost in a failover"),
            msg!("The new leader does not have the write."),
        ),
        ACKNOWLEDGED,
        ASYNCHRONOUS,
        SEMI_SYNCHRONOUS,
        term(
            msg!(context: "technical term", "Lease"),
            msg!(
                "The right to lead for a short time. More than half of all machines, the leader included, must keep renewing it."
            ),
        ),
        term(
            msg!(context: "technical term", "Split brain"),
            msg!("Two leaders acknowledge writes, and neither knows of the other."),
        ),
        LEADER,
        CRASHES,
    ]
}

/// A write at the first leader for each product. Follower `i + 1` gets the first `counts[i]` of these orders.
pub(super) fn orders(products: &[&'static str], counts: &[usize]) -> Vec<Step> {
    let steps = products.iter().enumerate().map(|(index, product)| {
        let reaches = (1..=counts.len()).filter(|copy| index < counts[copy - 1]);
        Step::write(CLIENTS[index], Datum::Order(product), 0, reaches.collect())
    });
    steps.collect()
}

/// The leader and some followers crash. At most a bare majority stays up, so a winner needs every vote, and only the follower
/// with the most orders can get them. If more stayed up, several could win, and the question would have no single answer.
fn election(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let products = shared.sample(&PRODUCTS, 3);
    let rule = shared.choose(&[Rule::Async, Rule::Async, Rule::SemiSync]);
    let followers = Vec::from_iter(1..=shared.between(3, 4));
    // How many orders each follower gets. The index is the copy minus 1.
    let mut counts = Vec::from_iter(followers.iter().map(|_| rng.between(0, products.len())));
    // How many followers stay up. Three are a majority of four machines, and of five. With two, nobody wins.
    let up = rng.choose(&[2, 3, 3, 3]);
    let voters = rng.sample(&followers, up);
    let (winner, winner_count) = (voters[0], rng.between(1, products.len()));
    counts[winner - 1] = winner_count;
    for voter in &voters[1..] {
        counts[voter - 1] = rng.below(winner_count);
    }
    let mut steps = orders(&products, &counts);
    let down = followers.iter().filter(|copy| !voters.contains(copy));
    steps.extend(down.chain([&0]).map(|copy| Step::Crash { copy: *copy }));
    steps.push(Step::Election);
    let story = Story {
        has_votes: true,
        ..Story::new(&LEADER_AND_FOLLOWERS[..=followers.len()], rule, steps)
    };
    solve_failover(story, &products)
}

/// The leader and perhaps a follower crash, and a manager chooses the new leader.
fn appointment(shared: &mut Rng, rng: &mut Rng) -> Option<Solved> {
    let products = shared.sample(&PRODUCTS, 4);
    let rule = shared.choose(&[Rule::Async, Rule::Async, Rule::SemiSync]);
    // The numbers of orders that a follower may get. No two followers get equally many, and usually none gets all four.
    let counts = Vec::from_iter(0..=rng.choose(&[3, 3, 4]));
    let mut steps = orders(&products, &rng.sample(&counts, 3));
    if rule == Rule::SemiSync || shared.below(2) == 0 {
        let copy = rng.between(1, 3);
        steps.push(Step::Crash { copy });
    }
    steps.extend([Step::Crash { copy: 0 }, Step::Election]);
    let story = Story::new(&LEADER_AND_FOLLOWERS[..4], rule, steps);
    solve_failover(story, &products)
}

/// Simulates a story, and explains who leads after its crashes and which orders are lost.
fn solve_failover(story: Story, products: &[&'static str]) -> Option<Solved> {
    let run = StoryRun::new(&story)?;
    let mut given = vec![
        rule_text(story.rule).name,
        tr!("A follower has only the orders that the picture shows."),
    ];
    if story.has_votes {
        given.push(tr!("A new leader must win an election."));
    }
    let (given, lesson) = (sentences(&given), Paragraph::WhoTakesOver);
    let all = story.copies.len();
    let is_up = |copy: &usize| !story.steps.contains(&Step::Crash { copy: *copy });
    let up = (0..all).filter(is_up).count();
    let Some(leader) = run.new_leader() else {
        // Without a new leader, "nobody" is the answer only if no majority is up.
        // A majority may just be still voting, so its story is rejected.
        return (story.has_votes && 2 * up <= all).then(|| Solved {
            given,
            answer: tr!("Nobody can take over").to_owned(),
            reasons: vec![tr!("Only {up} of {all} machines are up. That is no majority, so nobody wins the election.")],
            marks: Vec::new(),
            lesson,
            story,
        });
    };
    let (name, held) = (story.display_name(leader), &run.holdings()[leader]);
    let missing =
        (0..products.len()).filter(|step| !held.iter().any(|label| label == products[*step]));
    let (lost, unacked): (Vec<_>, Vec<_>) =
        missing.partition(|step| run.acknowledged(*step).is_some());
    let list =
        |steps: &[usize]| item_list(&Vec::from_iter(steps.iter().map(|step| products[*step])));
    let mut why = Vec::new();
    if story.has_votes {
        why.push(tr!("A winner needs {up} of {all} votes, and no machine votes for one that has fewer orders."));
    }
    why.push(tr!(
        "Of the followers that are up, {name} has the most orders."
    ));
    why.push(match &lost[..] {
        [] => tr!("It has all that were acknowledged.").to_owned(),
        lost => trn!(
            lost.len(),
            "L said “done” for {products}, which the new leader does not have.",
            "L said “done” for {products}, which the new leader does not have.",
            products = list(lost)
        ),
    });
    if !unacked.is_empty() {
        why.push(trn!(
            unacked.len(),
            "L never said “done” for {products}, which no follower got.",
            "L never said “done” for {products}, which no follower got.",
            products = list(&unacked)
        ));
    }
    let mut marks = Vec::from_iter(lost.iter().map(|step| CellMark::ring(*step, 0, false)));
    marks.push(leader_mark(story.steps.len() - 1, leader));
    Some(Solved {
        given,
        answer: tr!("{name} leads. Lost: {products}", products = list(&lost)),
        reasons: why,
        marks,
        lesson,
        story,
    })
}

fn leader_mark(step: usize, copy: usize) -> CellMark {
    CellMark::ring(step, copy, true)
        .with_text(tr!(context: "a machine is now the leader, one short word", "leads"))
}

fn who_is_acked(index: usize) -> String {
    tr_in("who hears “done”", WHO_IS_ACKED[index]).to_owned()
}

/// The network splits, a copy on the far side tries to take over, and a client on each side sends an order.
fn partition(rng: &mut Rng, has_votes: bool) -> Option<Solved> {
    let count = rng.between(3, 4);
    let (before, products) = (rng.between(1, count - 1), rng.sample(&PRODUCTS, 2));
    let new = rng.between(before, count - 1);
    let failover = if has_votes {
        Step::Candidacy { copy: new }
    } else {
        Step::Takeover { copy: new }
    };
    let mut steps = vec![Step::Cut { before }, failover];
    for (index, leader) in [0, new].into_iter().enumerate() {
        let order = Datum::Order(products[index]);
        steps.push(Step::write(CLIENTS[index], order, leader, Vec::new()));
    }
    let has_lease = rng.below(2) == 0;
    let rule = rng.choose(&[Rule::Async, Rule::SemiSync, Rule::SemiSync]);
    let story = Story {
        has_lease,
        has_votes,
        ..Story::new(&LEADER_AND_FOLLOWERS[..count], rule, steps)
    };
    let run = StoryRun::new(&story)?;
    let is_elected = has_votes && story.has_majority_beyond_cut();
    let acked = [2, 3].map(|step| run.acknowledged(step).is_some());
    let writes = story.writes().zip(acked).zip(CLIENTS);
    let why = writes.map(|((write, is_acked), client)| {
        let (origin, holders) = (write.origin, run.holders(&write.datum.label()));
        let (leader, who) = (story.display_name(origin), display_name(client));
        let others = Vec::from_iter(holders.into_iter().filter(|copy| *copy != origin));
        let followers = listed(&story.display_names(&others));
        let side = if origin < before { before } else { count - before };
        if origin == new && has_votes && !is_elected {
            tr!("{leader} can get only {side} of {all} votes, so it does not lead, and {who} never hears “done”.", all = count)
        } else if has_lease && is_acked {
            trn!(count, "{leader} has {side} of {count} machine on its side, so it has a lease, and {who} hears “done”.", "{leader} has {side} of {count} machines on its side, so it has a lease, and {who} hears “done”.")
        } else if has_lease {
            trn!(count, "{leader} has only {side} of {count} machine on its side, so it has no lease, and {who} never hears “done”.", "{leader} has only {side} of {count} machines on its side, so it has no lease, and {who} never hears “done”.")
        } else if !is_acked {
            tr!("{leader} reaches no follower, so {who} never hears “done”.")
        } else if rule == Rule::Async {
            tr!("{leader} waits for nobody, so {who} hears “done”.")
        } else {
            tr!("{leader} reaches {followers}, so {who} hears “done”.")
        }
    });
    let won = is_elected.then(|| {
        tr!(
            "{leader} wins the election with {side} of {all} votes.",
            leader = story.display_name(new),
            side = count - before,
            all = count
        )
    });
    let split_brain = (acked == [true; 2]).then(|| tr!("That is a split brain.").to_owned());
    let (lease, lesson) = if has_lease {
        (
            tr!("A leader needs a lease from a majority, and the split lasts long."),
            Paragraph::StopTheOldLeader,
        )
    } else {
        (tr!("There are no leases."), Paragraph::SilentButAlive)
    };
    let writes = story.writes().zip(acked);
    let marks = writes.map(|(write, is_acked)| CellMark::ring(write.step, write.origin, is_acked));
    Some(Solved {
        given: sentences(&[
            rule_text(rule).name,
            tr!(
                "No message crosses the dashed line. Each follower follows the leader on its side."
            ),
            lease,
        ]),
        answer: who_is_acked(2 * usize::from(!acked[0]) + usize::from(!acked[1])),
        reasons: won.into_iter().chain(why).chain(split_brain).collect(),
        marks: marks
            .chain(is_elected.then(|| leader_mark(1, new)))
            .collect(),
        lesson,
        story,
    })
}
