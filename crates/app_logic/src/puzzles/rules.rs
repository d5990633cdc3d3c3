//! Words the rules of a puzzle for its player: which messages wait for a tap, and which faults the player may cause.
//!
//! In a puzzle, the player decides the order of events by tapping messages. A *level* is one puzzle's scenario. On the screen,
//! clients are called people, and replicas copies.

use replication::explore::game::Game;
use replication::scenario::{ClientOperation, ClientWorkload, ProtocolKind, Scenario};
use run_index::draws_proxy;
use text::language::in_english;
use text::{msg, tr, trn};

/// A rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PuzzleRule {
    /// The rule as a sentence.
    pub text: String,
    /// Whether the level before did not have it.
    pub is_new: bool,
}

/// The rule about the clients' messages. It often differs between levels, so it is always shown. `previous` is the level before.
pub fn client_message_rule(game: &Game, previous: Option<&Game>) -> PuzzleRule {
    // `msg!` marks an English text for translation, and `tr` translates it.
    let english = |game: &Game| {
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
        text: tr(english(game)).to_owned(),
        is_new: previous.is_some_and(|previous| english(previous) != english(game)),
    }
}

/// The other rules of a game. Those that the `previous` level did not have are marked as new.
pub fn rules(game: &Game, previous: Option<&Game>) -> Vec<PuzzleRule> {
    // `in_english` switches translation off: rules are compared in English, and shown translated.
    let old_rules = in_english(|| previous.map(sentences));
    let english = in_english(|| sentences_with_removed(game, previous));
    let rule = |(translated, english)| PuzzleRule {
        is_new: old_rules
            .as_ref()
            .is_some_and(|old_rules| !old_rules.contains(english)),
        text: translated,
    };
    let all = sentences_with_removed(game, previous).into_iter();
    all.zip(&english).map(rule).collect()
}

/// The rules of a game, and what the level before allowed and this one does not.
fn sentences_with_removed(game: &Game, previous: Option<&Game>) -> Vec<String> {
    let mut all = sentences(game);
    let (current, old) = (game.puzzle(), previous.unwrap_or(game).puzzle());
    if old.crashes > 0 && current.crashes == 0 {
        all.push(tr!("No copy crashes here.").to_owned());
    }
    if old.cuts > 0 && current.cuts == 0 {
        all.push(tr!("No message is lost here.").to_owned());
    }
    all
}

fn sentences(game: &Game) -> Vec<String> {
    let (puzzle, level) = (game.puzzle(), game.position().run.scenario());
    let structure = &level.structure;
    let is_leaderless = structure.kind == ProtocolKind::Leaderless;
    let mut rules = vec![tr!("Tap a button or a message.").to_owned()];
    if !is_leaderless && write_count(level) > 1 {
        rules
            .push(tr!("Messages of one log keep their order, and others can overtake.").to_owned());
    } else if is_leaderless || puzzle.elections > 0 {
        rules.push(tr!("A message can overtake another one.").to_owned());
    }
    if !is_leaderless && structure.keys > 1 {
        rules.push(tr!("The squares at a copy are its log.").to_owned());
    }
    if structure.partitions > 1 {
        rules.push(tr!("A read is one message for each partition.").to_owned());
    }
    if game.applying_is_a_move() {
        rules.push(tr!("A follower shows a write only when you tap Apply.").to_owned());
    }
    rules.extend(match puzzle.crashes {
        0 => None,
        count => Some(trn!(
            count,
            "You may crash one copy.",
            "You may crash a copy {count} times."
        )),
    });
    rules.extend(match (puzzle.elections, puzzle.crashes) {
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
    rules.extend(match puzzle.cuts {
        0 => None,
        count => Some(trn!(
            count,
            "With {button}, you may lose one message.",
            "With {button}, you may lose {count} messages."
        )),
    });
    rules
}

fn write_count(level: &Scenario) -> usize {
    let steps = level
        .clients
        .iter()
        .flat_map(|client| match &client.workload {
            ClientWorkload::Steps(steps) => &steps[..],
            _ => &[],
        });
    steps
        .filter(|step| matches!(step.act.operation, ClientOperation::Write(..)))
        .count()
}
