//! The rules of a puzzle in words: what waits for a tap, and what else the player may do.

use replication::explore::game::Game;
use replication::scenario::{ClientOperation, Does, ProtocolKind, Scenario};
use run_index::draws_proxy;
use text::language::in_english;
use text::{msg, tr, trn};

/// A rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PuzzleRule {
    /// Its sentence.
    pub words: String,
    /// Whether the level before did not have it.
    pub is_new: bool,
}

/// The rule about the messages of people. It changes often, so it stays in sight. `before` is the level before.
pub fn travel(game: &Game, before: Option<&Game>) -> PuzzleRule {
    let words = |game: &Game| {
        let level = game.position().run.scenario();
        // The messages of a proxy that is not drawn look like those of people.
        let has_hidden_proxy = level.structure.proxy().is_some() && !draws_proxy(level);
        if game.requests_arrive_at_once() && !has_hidden_proxy {
            msg!("People’s messages arrive by themselves.")
        } else {
            msg!("People’s messages wait for your tap too.")
        }
    };
    PuzzleRule {
        words: tr(words(game)).to_owned(),
        is_new: before.is_some_and(|it| words(it) != words(game)),
    }
}

/// The other rules of a game, compared with those of the level `before`, if there is one.
pub fn rules(game: &Game, before: Option<&Game>) -> Vec<PuzzleRule> {
    let old = in_english(|| before.map(sentences));
    let english = in_english(|| with_changes(game, before));
    let rule = |(words, english)| PuzzleRule {
        is_new: old.as_ref().is_some_and(|old| !old.contains(english)),
        words,
    };
    let all = with_changes(game, before).into_iter();
    all.zip(&english).map(rule).collect()
}

/// The rules of a game, and what the level before allowed and this one does not.
fn with_changes(game: &Game, before: Option<&Game>) -> Vec<String> {
    let mut all = sentences(game);
    let (now, then) = (game.puzzle(), before.unwrap_or(game).puzzle());
    if then.crashes > 0 && now.crashes == 0 {
        all.push(tr!("No copy crashes here.").to_owned());
    }
    if then.cuts > 0 && now.cuts == 0 {
        all.push(tr!("No message is lost here.").to_owned());
    }
    all
}

fn sentences(game: &Game) -> Vec<String> {
    let (puzzle, level) = (game.puzzle(), game.position().run.scenario());
    let structure = &level.structure;
    let is_leaderless = structure.kind == ProtocolKind::Leaderless;
    let mut all = vec![tr!("Tap a button or a message.").to_owned()];
    if !is_leaderless && writes(level) > 1 {
        all.push(tr!("Messages of one log keep their order, and others can overtake.").to_owned());
    } else if is_leaderless || puzzle.elections > 0 {
        all.push(tr!("A message can overtake another one.").to_owned());
    }
    if !is_leaderless && structure.keys > 1 {
        all.push(tr!("The squares at a copy are its log.").to_owned());
    }
    if structure.partitions > 1 {
        all.push(tr!("A read is one message for each partition.").to_owned());
    }
    if game.applying_is_a_move() {
        all.push(tr!("A follower shows a write only when you tap Apply.").to_owned());
    }
    all.extend(match puzzle.crashes {
        0 => None,
        count => Some(trn!(
            count,
            "You may crash one copy.",
            "You may crash a copy {count} times."
        )),
    });
    all.extend(match (puzzle.elections, puzzle.crashes) {
        (0, _) => None,
        (count, 0) => Some(trn!(
            count,
            "You may start one election, without a crash.",
            "You may start {count} elections, without a crash."
        )),
        (count, _) => Some(trn!(
            count,
            "After a crash, you may start one election.",
            "After a crash, you may start {count} elections."
        )),
    });
    let button = tr!(context: "button that loses a message", "Cut");
    all.extend(match puzzle.cuts {
        0 => None,
        count => Some(trn!(
            count,
            "With {button}, you may lose one message.",
            "With {button}, you may lose {count} messages."
        )),
    });
    all
}

/// How many writes the people of a level make.
fn writes(level: &Scenario) -> usize {
    let steps = level.clients.iter().flat_map(|it| match &it.does {
        Does::Steps(steps) => &steps[..],
        _ => &[],
    });
    (steps.filter(|it| matches!(it.act.deed, ClientOperation::Write(..)))).count()
}
