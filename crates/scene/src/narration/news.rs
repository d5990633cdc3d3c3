//! What has happened to copies and links, for a run that nobody tells: the newest thing first.
//!
//! A fault is told as long as it lasts. Its end, and a new leader, are told for some seconds of screen time. Nothing is
//! told that is no longer so.

use replication::primitives::ids::{NodeId, Places};
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kept, Kind, Record};
use text::language::sentences;
use text::{tr, trn};

use crate::narration::captions::{Caption, first_sentence};
use crate::narration::reading_time::reading_ms;
use crate::narration::state::{cut_words, disturbed_words, leadership_words};
use crate::phrases::events::words;
use crate::quantity::listed;
use crate::query::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::role_names::stage_names;
use crate::timeline::Pacing;

/// For how long an event is told, in milliseconds of screen time.
const FRESH_MS: f64 = 5_000.0;

/// What there is to tell at the cursor.
#[derive(Clone, Debug, PartialEq)]
pub struct News {
    /// The newest thing, and the one before it if there is one.
    pub caption: Caption,
    /// How much longer the headline has to stay until it could be read, in milliseconds.
    pub unread_ms: f64,
}

/// The news at the cursor; `None` if all is well. The visitor has not seen what happened before `joined`.
pub fn news(run: &dyn Run, index: &SceneIndex, pacing: &Pacing, joined: SimTime) -> Option<News> {
    let names = stage_names(run, index);
    let now = Moment::of(run, index).with_names(&names);
    let age_ms = |record: &Record| match record.at >= joined {
        true => pacing.screen_ms(run.now()) - pacing.screen_ms(record.at),
        false => f64::INFINITY,
    };
    let turns = now.turns().rev().filter_map(|record| {
        let say = match lasting(&now, record) {
            None if age_ms(record) < FRESH_MS => passing(&now, record),
            lasting => lasting,
        };
        Some((say?, age_ms(record)))
    });
    // Conflicts come again and again, so they don't take the place of a fault.
    let conflict = last_conflict(&now).filter(|(_, record)| !is_overwritten(&now, record));
    let conflict = conflict.map(|(say, record)| (say, age_ms(record)));
    let conflict = conflict.filter(|(_, age_ms)| *age_ms < FRESH_MS);
    let mut all = turns.chain(conflict);
    let (newest, age_ms) = all.next()?;
    let (headline, text) = match first_sentence(&newest) {
        (headline, "") => {
            let before = all.find(|(say, _)| *say != newest).unwrap_or_default();
            (headline, first_sentence(&before.0).0.to_owned())
        }
        (headline, rest) => (headline, rest.to_owned()),
    };
    Some(News {
        unread_ms: (reading_ms(headline) - age_ms).max(0.0),
        caption: Caption {
            headline: headline.to_owned(),
            text,
        },
    })
}

/// The last conflict up to the cursor, if it has cost a write.
pub fn conflict_words(run: &dyn Run, index: &SceneIndex) -> Option<String> {
    last_conflict(&Moment::of(run, index)).map(|(say, _)| say)
}

fn last_conflict<'a>(now: &Moment<'a>) -> Option<(String, &'a Record)> {
    let record = now.last_turn(|kind| matches!(kind, Kind::Conflict { .. }))?;
    let Kind::Conflict {
        there, came, kept, ..
    } = record.kind
    else {
        return None;
    };
    let (won, lost) = match kept {
        Kept::There => (now.written(there), now.written(came)),
        Kept::Came => (now.written(came), now.written(there)),
        Kept::Both | Kept::Merged | Kept::Refused => return None,
    };
    let say = tr!("A conflict: {won} wins over {lost}.");
    Some((say, record))
}

/// Whether a write was acknowledged after a record. Then the copies go on to other values.
fn is_overwritten(now: &Moment<'_>, record: &Record) -> bool {
    let mut since = now.run.records()[record.seq.index()..now.happened].iter();
    since.any(|later| matches!(later.kind, Kind::Acknowledged { .. }))
}

/// The state that began with a record, if it still holds.
fn lasting(now: &Moment<'_>, record: &Record) -> Option<String> {
    let view = |node: NodeId| &now.nodes()[usize::from(node.0)];
    match record.kind {
        Kind::Crashed { node, .. } if !view(node).up => {
            let mut references = now.partitions().filter_map(|it| now.reference(it));
            let has_led = references.any(|last| last.node == node);
            let leadership = has_led.then(|| leadership_words(now)).flatten();
            leadership.or_else(|| Some(down_words(now)))
        }
        Kind::Promoted { epoch: 2.., .. } | Kind::SteppedDown { .. } | Kind::LeaseLost { .. }
            if is_last_change_of_leader(now, record) =>
        {
            leadership_words(now)
        }
        Kind::Restarted { .. } if is_last_change_of_leader(now, record) => {
            let restart = passing(now, record)?;
            let leadership = leadership_words(now)?;
            Some(sentences(&[&restart, first_sentence(&leadership).0]))
        }
        Kind::Cut { from, to, .. } => match cut_links(now, from, to) {
            0 => None,
            cut if cut == from.iter().count() * to.iter().count() => words(now, record.seq),
            _ => cut_words(now),
        },
        Kind::Paused { node } if view(node).up && view(node).paused => words(now, record.seq),
        Kind::FellBack { node, .. } if now.is_leader(node) && !now.options().ack_each_write => {
            let last = now.last_turn(|kind| {
                matches!(
                    kind,
                    Kind::FellBack { .. } | Kind::BackInSync { .. } | Kind::Promoted { .. }
                )
            });
            words(now, last.filter(|last| last.seq == record.seq)?.seq)
        }
        _ => None,
    }
}

/// An event that is over at once, unless something has undone it since.
fn passing(now: &Moment<'_>, record: &Record) -> Option<String> {
    let view = |node: NodeId| &now.nodes()[usize::from(node.0)];
    let holds = match record.kind {
        Kind::Restarted { node } => view(node).up,
        Kind::Resumed { node } => view(node).up && !view(node).paused,
        Kind::Promoted { node, .. } | Kind::BackInSync { node, .. } => now.is_leader(node),
        Kind::Healed { from, to } => cut_links(now, from, to) == 0,
        Kind::Slowed { .. } | Kind::Skewed { .. } | Kind::Restored { .. } => true,
        Kind::Dropped | Kind::Delayed { .. } => return disturbed_words(now, record),
        _ => false,
    };
    holds.then(|| words(now, record.seq))?
}

/// Whether nothing has happened after this record that can change who leads.
fn is_last_change_of_leader(now: &Moment<'_>, record: &Record) -> bool {
    let last = now.last_turn(|kind| {
        matches!(
            kind,
            Kind::Promoted { .. }
                | Kind::SteppedDown { .. }
                | Kind::LeaseLost { .. }
                | Kind::Restarted { .. }
        )
    });
    last.is_some_and(|last| last.seq == record.seq)
}

/// How many links from some places to others are cut.
fn cut_links(now: &Moment<'_>, from: Places, to: Places) -> usize {
    let links = now.run.links().into_iter();
    links
        .filter(|link| link.cut && from.contains(link.from) && to.contains(link.to))
        .count()
}

fn down_words(now: &Moment<'_>) -> String {
    let down = now.nodes().iter().filter(|node| !node.up);
    let names: Vec<&str> = down.map(|node| now.names.node(node.id)).collect();
    trn!(
        names.len(),
        "{who} is down.",
        "{who} are down.",
        who = listed(&names)
    )
}
