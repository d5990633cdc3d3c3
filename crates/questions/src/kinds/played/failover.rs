//! Who takes over when the leader fails, what is lost, and what if the old leader is still alive?

use text::language::{listed, sentences, tr_in};
use text::{msg, tr, trn};

use super::done::rule_in_words;
use super::replay::TaleRun;
use super::tale::{Datum, Tale, TaleRule, TaleStep};
use super::{
    ACKNOWLEDGED, ASYNCHRONOUS, CLIENTS, CRASHES, CellMark, GOODS, LEADER, LEADER_AND_FOLLOWERS,
    QuestionForm, QuestionSubject, SEMI_SYNCHRONOUS, Solved, some,
};
use crate::dice::Dice;
use crate::kinds::{shown_name, term};
use crate::{DefinedTerm, Paragraph};

const HEARERS: [&str; 4] = [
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

/// Versions 1 and 2: a manager chooses it.
pub const BY_MANAGER: QuestionSubject = QuestionSubject {
    forms: &forms::<false>(),
    terms: &terms(msg!(
        "Here a manager chooses the new leader, without a vote. Of the followers that are up, it takes the one with the most writes."
    )),
};

const fn forms<const HAS_VOTES: bool>() -> [QuestionForm; 2] {
    [
        QuestionForm {
            ask: msg!("Who takes over, and which acknowledged orders are lost?"),
            // It has more to vary than the other form.
            weight: 2,
            choices: None,
            draw: if HAS_VOTES { election } else { appointment },
        },
        QuestionForm {
            ask: msg!("Who hears “done”?"),
            weight: 1,
            choices: Some(|_| std::array::from_fn(hearers)),
            draw: |_, dice| partition(dice, HAS_VOTES),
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

/// Orders at the first leader. Each follower gets as many of them as its number says.
pub(super) fn orders(goods: &[&'static str], counts: &[usize]) -> Vec<TaleStep> {
    let each = goods
        .iter()
        .zip(CLIENTS)
        .enumerate()
        .map(|(place, (item, who))| {
            let reaches = (1..).zip(counts).filter(|(_, count)| place < **count);
            TaleStep::write(
                who,
                Datum::Order(item),
                0,
                reaches.map(|(copy, _)| copy).collect(),
            )
        });
    each.collect()
}

/// At most a bare majority is up, so a winner needs every vote. With more voters, several followers could win.
fn election(shared: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let goods = shared.some_of(&GOODS, 3);
    let rule = shared.one_of(&[TaleRule::Async, TaleRule::Async, TaleRule::SemiSync]);
    let followers = Vec::from_iter(1..=shared.between(3, 4));
    let mut counts = Vec::from_iter(followers.iter().map(|_| dice.between(0, goods.len())));
    // Three are a majority of four machines, and of five.
    let up = dice.one_of(&[2, 3, 3, 3]);
    let voters = dice.some_of(&followers, up);
    let most = dice.between(1, goods.len());
    for voter in &voters {
        counts[voter - 1] = if *voter == voters[0] {
            most
        } else {
            dice.below(most)
        };
    }
    let mut steps = orders(&goods, &counts);
    let down = followers.iter().filter(|copy| !voters.contains(copy));
    steps.extend(down.chain([&0]).map(|copy| TaleStep::Crash { copy: *copy }));
    steps.push(TaleStep::Election);
    let tale = Tale {
        has_votes: true,
        ..Tale::new(&LEADER_AND_FOLLOWERS[..=followers.len()], rule, steps)
    };
    succession(tale, &goods)
}

fn appointment(shared: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let goods = shared.some_of(&GOODS, 4);
    let rule = shared.one_of(&[TaleRule::Async, TaleRule::Async, TaleRule::SemiSync]);
    // No two followers have equally many, and usually none has all.
    let counts = Vec::from_iter(0..=dice.one_of(&[3, 3, 4]));
    let mut steps = orders(&goods, &dice.some_of(&counts, 3));
    if rule == TaleRule::SemiSync || shared.below(2) == 0 {
        steps.push(TaleStep::Crash {
            copy: dice.between(1, 3),
        });
    }
    steps.extend([TaleStep::Crash { copy: 0 }, TaleStep::Election]);
    let tale = Tale::new(&LEADER_AND_FOLLOWERS[..4], rule, steps);
    succession(tale, &goods)
}

/// Who leads after the crashes of a story, and which of its orders are lost.
fn succession(tale: Tale, goods: &[&'static str]) -> Option<Solved> {
    let run = TaleRun::of(&tale)?;
    let mut given = vec![
        rule_in_words(tale.rule).0,
        tr!("A follower has only the orders that the picture shows."),
    ];
    given.extend(
        tale.has_votes
            .then(|| tr!("A new leader must win an election.")),
    );
    let (given, lesson, all) = (
        sentences(&given),
        Paragraph::WhoTakesOver,
        tale.copies.len(),
    );
    let up = (0..all)
        .filter(|copy| !tale.steps.contains(&TaleStep::Crash { copy: *copy }))
        .count();
    let Some(leader) = run.new_leader() else {
        // A majority that is still voting when the run ends would elect somebody later.
        return (tale.has_votes && 2 * up <= all).then(|| Solved {
            given,
            answer: tr!("Nobody can take over").to_owned(),
            why: vec![tr!("Only {up} of {all} machines are up. That is no majority, so nobody wins the election.")],
            marks: Vec::new(),
            lesson,
            tale,
        });
    };
    let (name, held) = (tale.shown_name(leader), &run.holdings()[leader]);
    let missing = (0..goods.len()).filter(|step| !held.iter().any(|it| it == goods[*step]));
    let (lost, open): (Vec<_>, Vec<_>) =
        missing.partition(|step| run.acknowledged(*step).is_some());
    let named = |steps: &[usize]| some(&Vec::from_iter(steps.iter().map(|step| goods[*step])));
    let mut why = Vec::new();
    if tale.has_votes {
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
            products = named(lost)
        ),
    });
    if !open.is_empty() {
        why.push(trn!(
            open.len(),
            "L never said “done” for {products}, which no follower got.",
            "L never said “done” for {products}, which no follower got.",
            products = named(&open)
        ));
    }
    let mut marks = Vec::from_iter(lost.iter().map(|step| CellMark::ring(*step, 0, false)));
    marks.push(leads(tale.steps.len() - 1, leader));
    Some(Solved {
        given,
        answer: tr!("{name} leads. Lost: {products}", products = named(&lost)),
        why,
        marks,
        lesson,
        tale,
    })
}

fn leads(step: usize, copy: usize) -> CellMark {
    CellMark::ring(step, copy, true)
        .saying(tr!(context: "a machine is now the leader, one short word", "leads"))
}

fn hearers(place: usize) -> String {
    tr_in("who hears “done”", HEARERS[place]).to_owned()
}

fn partition(dice: &mut Dice, has_votes: bool) -> Option<Solved> {
    let count = dice.between(3, 4);
    let (before, goods) = (dice.between(1, count - 1), dice.some_of(&GOODS, 2));
    let new = dice.between(before, count - 1);
    let failover = if has_votes {
        TaleStep::Candidacy { copy: new }
    } else {
        TaleStep::Takeover { copy: new }
    };
    let mut steps = vec![TaleStep::Cut { before }, failover];
    for (place, leader) in [0, new].into_iter().enumerate() {
        steps.push(TaleStep::write(
            CLIENTS[place],
            Datum::Order(goods[place]),
            leader,
            Vec::new(),
        ));
    }
    let has_lease = dice.below(2) == 0;
    let rule = dice.one_of(&[TaleRule::Async, TaleRule::SemiSync, TaleRule::SemiSync]);
    let tale = Tale {
        has_lease,
        has_votes,
        ..Tale::new(&LEADER_AND_FOLLOWERS[..count], rule, steps)
    };
    let run = TaleRun::of(&tale)?;
    let is_elected = has_votes && tale.has_majority_beyond_cut();
    let heard = [2, 3].map(|step| run.acknowledged(step).is_some());
    let why = tale
        .writes()
        .zip(heard)
        .zip(CLIENTS)
        .map(|(((_, what, at), is_done), who)| {
            let (leader, who) = (tale.shown_name(at), shown_name(who));
            let others = run.holders(&what.label()).into_iter().filter(|it| *it != at);
            let followers = listed(&tale.shown_names(&Vec::from_iter(others)));
            let side = if at < before { before } else { count - before };
            match (is_done, has_lease, rule) {
                _ if at == new && has_votes && !is_elected => tr!("{leader} can get only {side} of {all} votes, so it does not lead, and {who} never hears “done”.", all = count),
                (true, true, _) => trn!(count, "{leader} has {side} of {count} machine on its side, so it has a lease, and {who} hears “done”.", "{leader} has {side} of {count} machines on its side, so it has a lease, and {who} hears “done”."),
                (false, true, _) => trn!(count, "{leader} has only {side} of {count} machine on its side, so it has no lease, and {who} never hears “done”.", "{leader} has only {side} of {count} machines on its side, so it has no lease, and {who} never hears “done”."),
                (true, _, TaleRule::Async) => tr!("{leader} waits for nobody, so {who} hears “done”."),
                (true, ..) => tr!("{leader} reaches {followers}, so {who} hears “done”."),
                (false, ..) => tr!("{leader} reaches no follower, so {who} never hears “done”."),
            }
        });
    let won = is_elected.then(|| {
        tr!(
            "{leader} wins the election with {side} of {all} votes.",
            leader = tale.shown_name(new),
            side = count - before,
            all = count
        )
    });
    let both = (heard == [true; 2]).then(|| tr!("That is a split brain.").to_owned());
    let (lease, lesson) = if has_lease {
        (
            tr!("A leader needs a lease from a majority, and the split lasts long."),
            Paragraph::StopTheOldLeader,
        )
    } else {
        (tr!("There are no leases."), Paragraph::SilentButAlive)
    };
    let marks = tale
        .writes()
        .zip(heard)
        .map(|((step, _, at), is_done)| CellMark::ring(step, at, is_done));
    Some(Solved {
        given: sentences(&[
            rule_in_words(rule).0,
            tr!(
                "No message crosses the dashed line. Each follower follows the leader on its side."
            ),
            lease,
        ]),
        answer: hearers(2 * usize::from(!heard[0]) + usize::from(!heard[1])),
        why: won.into_iter().chain(why).chain(both).collect(),
        marks: marks.chain(is_elected.then(|| leads(1, new))).collect(),
        lesson,
        tale,
    })
}
