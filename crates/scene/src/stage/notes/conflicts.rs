//! Two writes meet at a copy: both values, the rule that chooses, what the rule looks at, and the loser struck out.

use replication::primitives::ids::{KeyId, NodeId, Value, Version, WriteId};
use replication::run::NodeView;
use replication::trace::{Kept, Kind, Record};

use super::icons::Icon;
use super::timers::reading;
use super::{Fate, Note, Piece};
use crate::picture::tone::Tone;
use crate::quantity::count;
use crate::query::moment::Moment;

/// The most items of a merged set that are listed.
const ITEMS_MAX: usize = 5;
/// From how many siblings on they are drawn as a pile. So many of them are listed.
const PILE_MIN: usize = 4;

/// The last meeting of two writes.
struct Meeting {
    at_us: u64,
    node: NodeId,
    key: KeyId,
    there: WriteId,
    came: WriteId,
    kept: Kept,
    /// Whether neither writer had seen the other's write.
    is_conflict: bool,
}

impl Meeting {
    fn of(now: &Moment<'_>, record: &Record) -> Option<Meeting> {
        match record.kind {
            Kind::Conflict {
                node,
                key,
                there,
                came,
                kept,
            } => Some(Meeting {
                at_us: record.at.0,
                node,
                key,
                there,
                came,
                kept,
                is_conflict: true,
            }),
            // A write may also lose because it comes late, or because its clock was behind.
            Kind::Stored {
                node,
                key,
                write: came,
                newest: false,
                ..
            } => {
                let there = now.nodes()[usize::from(node.0)]
                    .held
                    .get(usize::from(key.0))?
                    .write?;
                (there != came).then_some(Meeting {
                    at_us: record.at.0,
                    node,
                    key,
                    there,
                    came,
                    kept: Kept::There,
                    is_conflict: overlap(now, there, came),
                })
            }
            _ => None,
        }
    }
}

/// Whether each of two writes began before the other one had ended.
fn overlap(now: &Moment<'_>, one: WriteId, other: WriteId) -> bool {
    let facts = |write| now.index.op(now.index.write(write)?.op);
    let began_during = |one, other| {
        let both = facts(one).zip(facts(other));
        both.is_some_and(|(one, other)| other.ended.is_none_or(|(ended, _)| one.invoked < ended))
    };
    began_during(one, other) && began_during(other, one)
}

/// The last meeting of two writes, if it was at this node.
pub(super) fn note(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !now.is_leaderless() && !now.has_many_leaders() {
        return None;
    }
    // A conflict tells more than the late copies of its loser that follow it.
    let meetings = || {
        now.since_last_write()
            .filter_map(|record| Meeting::of(now, record))
    };
    let last = meetings()
        .find(|it| it.is_conflict)
        .or_else(|| meetings().next())?;
    // The same two writes meet at other copies too. The note stays where they met first.
    let is_same = |it: &Meeting| {
        [(it.there, it.came), (it.came, it.there)].contains(&(last.there, last.came))
    };
    let meeting = meetings()
        .filter(|it| is_same(it) && it.is_conflict == last.is_conflict)
        .last();
    let Meeting {
        at_us,
        key,
        there,
        came,
        kept,
        is_conflict,
        ..
    } = meeting.filter(|it| it.node == node.id)?;
    let [first, second] = if kept == Kept::Came {
        [came, there]
    } else {
        [there, came]
    };
    let row = |write, fate| {
        let mut row = vec![Piece::of(now, write, fate)];
        row.extend(version(now, write).map_or(Vec::new(), |it| grounds(now, it, write == came)));
        row
    };
    let siblings = Moment::all_held(&node.held, &node.siblings, key).filter_map(|held| held.write);
    let siblings: Vec<WriteId> = siblings.collect();
    let (one, other) = (now.number(first), now.number(second));
    let (tone, wordings, rows, said) = match kept {
        Kept::There | Kept::Came => {
            let [won, lost] = [first, second].map(|write| version(now, write));
            let hashes = [won, lost].map(|it| it.and_then(Version::revision_hash));
            let is_tie = won.and_then(Version::edits) == lost.and_then(Version::edits);
            let wordings = match won {
                Some(won) if won.wins_by_arrival() => {
                    ["conflict: the last to arrive wins", "last to arrive"]
                }
                _ if hashes[0] > Some(0) && hashes[1] == Some(0) => {
                    ["conflict: an edit beats a deletion", "the edit wins"]
                }
                Some(Version::Revision { .. }) if is_tie && hashes[0] > hashes[1] => {
                    ["a tie: the higher hash wins", "the hash decides"]
                }
                Some(Version::Revision { .. }) if is_tie => {
                    ["a tie: the later region wins", "a tie"]
                }
                Some(Version::Revision { .. }) => ["conflict: more edits win", "more edits win"],
                _ if is_conflict => ["conflict: the later timestamp wins", "the later one wins"],
                _ if second > first => {
                    ["the newer write has the older time", "the later clock wins"]
                }
                _ => ["came late, and is ignored", "came late"],
            };
            let tone = if is_conflict || second > first {
                Tone::Bad
            } else {
                Tone::Muted
            };
            let rows = vec![row(first, Fate::Kept), row(second, Fate::Lost)];
            (
                tone,
                wordings,
                rows,
                format!("it has kept {one} and dropped {other}"),
            )
        }
        Kept::Refused => {
            let rows = [(first, Fate::Kept), (second, Fate::Lost)]
                .map(|(write, fate)| vec![Piece::of(now, write, fate)]);
            let wordings = ["conflict: the second is refused", "refused"];
            (
                Tone::Warn,
                wordings,
                rows.into(),
                format!("it has kept {one} and refused {other}"),
            )
        }
        Kept::Both if siblings.len() >= PILE_MIN => {
            let size = count(siblings.len() as u64, "sibling", "siblings");
            let rows = pile(now, &siblings);
            let wordings = ["siblings pile up", "siblings"];
            (Tone::Bad, wordings, rows, format!("it keeps {size}"))
        }
        Kept::Both => {
            let rows = vec![row(first, Fate::Kept), row(second, Fate::Kept)];
            let wordings = ["conflict: both stay, as siblings", "both stay"];
            (
                Tone::Warn,
                wordings,
                rows,
                format!("it keeps both {one} and {other}"),
            )
        }
        Kept::Merged => {
            let rows = merged(now, node, key, [first, second]);
            (
                Tone::Ok,
                ["conflict: both changes merge", "merged"],
                rows,
                format!("it has merged {one} and {other}"),
            )
        }
    };
    Some(
        Note {
            rows,
            ..Note::new("conflict", tone, &wordings)
        }
        .since_us(at_us)
        .said(said)
        .verdict(),
    )
}

/// A line for each of the last siblings, and how many there are in all.
fn pile(now: &Moment<'_>, siblings: &[WriteId]) -> Vec<Vec<Piece>> {
    let last = siblings.iter().rev().take(PILE_MIN);
    let lines = last.map(|write| vec![Piece::of(now, *write, Fate::Kept)]);
    let all = vec![Piece::Words(format!("{} in all", siblings.len()))];
    lines.chain([all]).collect()
}

/// Both changes, and the value that they make. A long set has a line for each item.
fn merged(now: &Moment<'_>, node: &NodeView, key: KeyId, writes: [WriteId; 2]) -> Vec<Vec<Piece>> {
    let held = node.held[usize::from(key.0)];
    let changes = writes.map(|write| Piece::Value(now.requested(write), Some(write), Fate::Kept));
    if now.is_counted(held.value)
        && let Value::Set(items) = held.value
    {
        let mut names: Vec<&str> = items.iter().map(|item| now.item(item)).collect();
        names.sort_unstable();
        let line = |name: &str| {
            let mut brought = writes
                .into_iter()
                .filter(|write| now.requested(*write) == format!("+ {name}"));
            vec![match brought.next() {
                Some(write) => Piece::Value(name.to_owned(), Some(write), Fate::Kept),
                None => Piece::Words(name.to_owned()),
            }]
        };
        return names.into_iter().take(ITEMS_MAX).map(line).collect();
    }
    let result = Piece::Value(now.shown(key, held.value), held.write, Fate::Kept);
    vec![changes.into(), vec![Piece::Words("=".to_owned()), result]]
}

fn version(now: &Moment<'_>, of: WriteId) -> Option<Version> {
    now.recent().find_map(|record| match record.kind {
        Kind::Stored { write, version, .. } if write == of => Some(version),
        _ => None,
    })
}

/// What the rule looks at: the order of arrival, a timestamp, a count of edits or a version vector.
fn grounds(now: &Moment<'_>, version: Version, came_last: bool) -> Vec<Piece> {
    match version {
        _ if version.wins_by_arrival() => {
            let place = if came_last { "came last" } else { "came first" };
            vec![Piece::Words(place.to_owned())]
        }
        _ if version.revision_hash() == Some(0) => {
            vec![
                Piece::Icon(Icon::Tombstone),
                Piece::Words("deleted".to_owned()),
            ]
        }
        Version::Stamp { at_us, .. } => {
            vec![Piece::Icon(Icon::Clock), Piece::Words(reading(at_us))]
        }
        Version::Revision { .. } => {
            let mut words = count(version.edits().unwrap_or(0).into(), "edit", "edits");
            if let Some(hash) = version.revision_hash() {
                words += &format!(", hash {}", hash - 1);
            }
            vec![Piece::Icon(Icon::Pencil), Piece::Words(words)]
        }
        Version::Dotted { .. } | Version::Log(_) => {
            Vec::from_iter(now.version_vector(version).map(Piece::Words))
        }
    }
}
