//! What does a copy get, and what does it throw away, when it comes back?

use text::language::sentences;
use text::{msg, tr, trn};

use super::failover::orders;
use super::replay::TaleRun;
use super::tale::{Datum, Tale, TaleRule, TaleStep};
use super::{
    ASYNCHRONOUS, BREAKS, CLIENTS, CRASHES, CellMark, GOODS, LEADER, LEADER_AND_FOLLOWERS,
    QuestionForm, QuestionSubject, Solved, as_choice, some,
};
use crate::Paragraph;
use crate::dice::Dice;
use crate::kinds::term;

const GIVEN: &str = msg!(
    "Replication is asynchronous. A copy that comes back makes its log the same as the leader’s."
);

pub const SUBJECT: QuestionSubject = QuestionSubject {
    forms: &[
        QuestionForm {
            ask: msg!("What does the follower get when it is back?"),
            weight: 1,
            choices: None,
            draw: follower,
        },
        QuestionForm {
            ask: msg!("What does L do when it is back?"),
            weight: 1,
            choices: None,
            draw: old_leader,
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

/// What a copy has before the last step, what it throws away then, and what it gets.
fn changes(tale: &Tale, copy: usize) -> Option<[Vec<String>; 3]> {
    let mut run = TaleRun::of(tale)?;
    let before = run.holdings_after(tale.steps.len() - 2).swap_remove(copy);
    let after = run.holdings().swap_remove(copy);
    let only_in = |one: &[String], other: &[String]| {
        let all = tale.writes().map(|(_, what, _)| what.label());
        Vec::from_iter(all.filter(|it| one.contains(it) && !other.contains(it)))
    };
    Some([
        only_in(&before, &[]),
        only_in(&before, &after),
        only_in(&after, &before),
    ])
}

/// A ring around each of these orders, at the leader that took it.
fn rings(tale: &Tale, goods: &[String], is_good: bool) -> Vec<CellMark> {
    let meant = tale
        .writes()
        .filter(|(_, what, _)| goods.contains(&what.label()));
    Vec::from_iter(meant.map(|(step, _, at)| CellMark::ring(step, at, is_good)))
}

fn follower(shared: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let (goods, copy) = (shared.some_of(&GOODS, 5), shared.between(1, 2));
    let mut counts = [dice.between(3, goods.len()); 2];
    counts[copy - 1] = dice.between(1, 4);
    let mut steps = orders(&goods, &counts);
    let fault = match dice.below(4) {
        0 => TaleStep::Break { copy },
        _ => TaleStep::Crash { copy },
    };
    let is_empty = fault == TaleStep::Break { copy };
    steps.insert(dice.between(counts[copy - 1], 4), fault);
    steps.push(TaleStep::Restart { copy });
    let tale = Tale::new(&LEADER_AND_FOLLOWERS[..3], TaleRule::Async, steps);
    let ([had, _, gets], name) = (changes(&tale, copy)?, tale.shown_name(copy));
    let position = if is_empty {
        tr!("{name} has lost its data, so it is at position 0.")
    } else {
        tr!(
            "{name} still has {products} on its disk, so it is at position {position}.",
            products = some(&had),
            position = had.len()
        )
    };
    Some(Solved {
        given: sentences(&[
            tr(GIVEN),
            tr!("A crash leaves its disk as it is. If it breaks, it comes back empty."),
        ]),
        answer: as_choice(&gets),
        why: vec![
            position,
            tr!(
                "It gets the rest of the log: {products}.",
                products = some(&gets)
            ),
        ],
        marks: rings(&tale, &gets, true),
        lesson: Paragraph::AskForTheRest,
        tale,
    })
}

fn old_leader(shared: &mut Dice, dice: &mut Dice) -> Option<Solved> {
    let goods = shared.some_of(&GOODS, 5);
    let (early, late) = goods.split_at(shared.between(3, 4));
    let (new, most) = (dice.between(1, 2), dice.between(0, early.len()));
    let mut counts = [dice.between(0, most); 2];
    counts[new - 1] = most;
    let mut steps = orders(early, &counts);
    steps.extend([
        TaleStep::Crash { copy: 0 },
        TaleStep::Takeover { copy: new },
    ]);
    for (item, who) in late
        .iter()
        .zip(&CLIENTS[early.len()..])
        .take(dice.between(0, 3))
    {
        steps.push(TaleStep::write(who, Datum::Order(item), new, vec![3 - new]));
    }
    steps.push(TaleStep::Restart { copy: 0 });
    let tale = Tale::new(&LEADER_AND_FOLLOWERS[..3], TaleRule::Async, steps);
    let ([_, drops, gets], name) = (changes(&tale, 0)?, tale.shown_name(new));
    let dropped = match &drops[..] {
        [] => tr!("{name} has all that L had, so L drops nothing."),
        drops => trn!(
            drops.len(),
            "{name} never got {products}, so L must drop that.",
            "{name} never got {products}, so L must drop that.",
            products = some(drops)
        ),
    };
    let got = match &gets[..] {
        [] => tr!("{name} has taken no order since, so L gets nothing."),
        gets => trn!(
            gets.len(),
            "L gets {products}, which {name} took while L was down.",
            "L gets {products}, which {name} took while L was down.",
            products = some(gets)
        ),
    };
    let answer = sentences(&[
        match &drops[..] {
            [] => tr!(context: "what a copy does when it is back", "Drops nothing.").to_owned(),
            drops => {
                tr!(context: "what a copy does when it is back", "Drops {products}.", products = some(drops))
            }
        },
        match &gets[..] {
            [] => tr!(context: "what a copy does when it is back", "Gets nothing").to_owned(),
            gets => {
                tr!(context: "what a copy does when it is back", "Gets {products}", products = some(gets))
            }
        },
    ]);
    let mut marks = rings(&tale, &drops, false);
    marks.extend(rings(&tale, &gets, true));
    Some(Solved {
        given: sentences(&[tr(GIVEN), tr!("L comes back as a follower, with its disk.")]),
        answer,
        why: vec![dropped, got],
        marks,
        lesson: Paragraph::TheOldLeaderComesBack,
        tale,
    })
}
