//! Two writes meet at a copy: both values, the rule that chooses, what the rule looks at, and the loser struck out.

use narration::quantity::decimal;
use narration::{VectorWording, Wording};
use replication::primitives::ids::{Change, KeyId, NodeId, Value, Version, WriteId};
use replication::run::NodeView;
use replication::trace::{Kept, Kind, Record};
use run_index::Moment;
use text::{tr, trn};

use super::icons::Icon;
use super::timers::reading;
use super::{Fate, Note, Piece};
use crate::appearance::Appearance;
use crate::shapes::tone::Tone;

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
    fn of(moment: &Moment<'_>, record: &Record) -> Option<Meeting> {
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
                let there = moment.nodes()[usize::from(node.0)]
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
                    is_conflict: overlap(moment, there, came),
                })
            }
            _ => None,
        }
    }
}

/// Whether each of two writes began before the other one had ended.
fn overlap(moment: &Moment<'_>, one: WriteId, other: WriteId) -> bool {
    let facts = |write| {
        moment
            .index
            .requests
            .get(moment.index.writes.get(write)?.op)
    };
    let began_during = |one, other| {
        let both = facts(one).zip(facts(other));
        both.is_some_and(|(one, other)| other.end.is_none_or(|end| one.invoked < end.seq))
    };
    began_during(one, other) && began_during(other, one)
}

/// The last meeting of two writes, if it was at this node.
pub(super) fn note(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !moment.is_leaderless() && !moment.is_multi_leader() {
        return None;
    }
    // A conflict tells more than the late copies of its loser that follow it.
    let meetings = || {
        moment
            .since_last_write()
            .filter_map(|record| Meeting::of(moment, record))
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
    let stamps = [there, came].map(|write| match version(moment, write) {
        Some(Version::Stamp { at_us, .. }) => Some(at_us),
        _ => None,
    });
    let is_close = stamps[0] != stamps[1] && stamps[0].map(reading) == stamps[1].map(reading);
    let row = |write, fate| {
        let mut row = vec![Piece::of(moment, write, fate)];
        row.extend(version(moment, write).map_or(Vec::new(), |it| {
            grounds(moment, it, write == came, is_close)
        }));
        row
    };
    let siblings =
        Moment::values_with_siblings(&node.held, &node.siblings, key).filter_map(|held| held.write);
    let siblings: Vec<WriteId> = siblings.collect();
    let (one, other) = (moment.write_number(first), moment.write_number(second));
    let (tone, wordings, rows, said) = match kept {
        Kept::There | Kept::Came => {
            let [won, lost] = [first, second].map(|write| version(moment, write));
            let hashes = [won, lost].map(|it| it.and_then(Version::revision_hash));
            let is_tie = won.and_then(Version::edits) == lost.and_then(Version::edits);
            let wordings = match won {
                Some(won) if won.wins_by_arrival() => [
                    tr!("conflict: the last to arrive wins"),
                    tr!("last to arrive"),
                ],
                _ if hashes[0] > Some(0) && hashes[1] == Some(0) => [
                    tr!("conflict: an edit beats a deletion"),
                    tr!("the edit wins"),
                ],
                Some(Version::Revision { .. }) if is_tie && hashes[0] > hashes[1] => {
                    [tr!("a tie: the higher hash wins"), tr!("the hash decides")]
                }
                Some(Version::Revision { .. }) if is_tie => {
                    [tr!("a tie: the later region wins"), tr!("a tie")]
                }
                Some(Version::Revision { .. }) => {
                    [tr!("conflict: more edits win"), tr!("more edits win")]
                }
                Some(Version::Stamp { .. }) if is_conflict && stamps[0] == stamps[1] => {
                    [tr!("the same time: a fixed rule picks one"), tr!("a tie")]
                }
                _ if is_conflict => [
                    tr!("conflict: the later timestamp wins"),
                    tr!("the later one wins"),
                ],
                _ if second > first => [
                    tr!("the newer write has the older time"),
                    tr!("the later clock wins"),
                ],
                _ => [tr!("the older write is ignored"), tr!("older: ignored")],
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
                tr!("it has kept {one} and dropped {other}"),
            )
        }
        Kept::Refused => {
            let rows = [(first, Fate::Kept), (second, Fate::Lost)]
                .map(|(write, fate)| vec![Piece::of(moment, write, fate)]);
            let wordings = [
                tr!("conflict: the second is refused"),
                tr!(context: "a request", "refused"),
            ];
            (
                Tone::Warn,
                wordings,
                rows.into(),
                tr!("it has kept {one} and refused {other}"),
            )
        }
        Kept::Both if siblings.len() >= PILE_MIN => {
            let count = siblings.len();
            let size = trn!(count, "{count} sibling", "{count} siblings");
            let rows = pile(moment, &siblings);
            let wordings = [tr!("siblings pile up"), tr!("siblings")];
            (
                Tone::Bad,
                wordings,
                rows,
                tr!("it keeps {siblings}", siblings = size),
            )
        }
        Kept::Both => {
            let rows = vec![row(first, Fate::Kept), row(second, Fate::Kept)];
            let wordings = [tr!("conflict: both stay, as siblings"), tr!("both stay")];
            (
                Tone::Warn,
                wordings,
                rows,
                tr!("it keeps both {one} and {other}"),
            )
        }
        Kept::Merged => {
            let rows = merged(moment, node, key, [first, second]);
            (
                Tone::Ok,
                [
                    tr!("conflict: both changes merge"),
                    tr!(context: "two writes", "merged"),
                ],
                rows,
                tr!("it has merged {one} and {other}"),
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
fn pile(moment: &Moment<'_>, siblings: &[WriteId]) -> Vec<Vec<Piece>> {
    let last = siblings.iter().rev().take(PILE_MIN);
    let lines = last.map(|write| vec![Piece::of(moment, *write, Fate::Kept)]);
    let all = vec![Piece::Words(tr!("{count} in all", count = siblings.len()))];
    lines.chain([all]).collect()
}

/// Both changes, and the value that they make. A long set has a line for each item.
fn merged(
    moment: &Moment<'_>,
    node: &NodeView,
    key: KeyId,
    writes: [WriteId; 2],
) -> Vec<Vec<Piece>> {
    let held = node.held[usize::from(key.0)];
    let changes = writes.map(|write| {
        Piece::Value(
            moment.request_label(write),
            Some(moment.hue(write)),
            Fate::Kept,
        )
    });
    if moment.is_too_long_to_list(held.value)
        && let Value::Set(items) = held.value
    {
        let mut names: Vec<&str> = items.iter().map(|item| moment.item_name(item)).collect();
        names.sort_unstable();
        let line = |name: &str| {
            let mut brought = writes.into_iter().filter(|write| {
                let change = moment.index.writes.get(*write).map(|facts| facts.change);
                matches!(change, Some(Change::Insert(item)) if moment.item_name(item) == name)
            });
            vec![match brought.next() {
                Some(write) => Piece::Value(name.to_owned(), Some(moment.hue(write)), Fate::Kept),
                None => Piece::Words(name.to_owned()),
            }]
        };
        return names.into_iter().take(ITEMS_MAX).map(line).collect();
    }
    let hue = held.write.map(|write| moment.hue(write));
    let result = Piece::Value(moment.value_label(key, held.value), hue, Fate::Kept);
    // A sum begins with what the counter is without the two changes.
    let first = writes.iter().try_fold(held.value, |sum, write| {
        match (sum, moment.index.writes.get(*write)?.change) {
            (Value::Number(sum), Change::Add(by)) => sum.checked_sub(by).map(Value::Number),
            _ => None,
        }
    });
    let first = first.map(|value| Piece::Words(moment.value_label(key, value)));
    vec![
        first.into_iter().chain(changes).collect(),
        vec![Piece::Words("=".to_owned()), result],
    ]
}

fn version(moment: &Moment<'_>, of: WriteId) -> Option<Version> {
    moment
        .recent_records()
        .find_map(|record| match record.kind {
            Kind::Stored { write, version, .. } if write == of => Some(version),
            _ => None,
        })
}

/// What the rule looks at: the order of arrival, a timestamp, a count of edits or a version vector.
fn grounds(moment: &Moment<'_>, version: Version, came_last: bool, is_close: bool) -> Vec<Piece> {
    match version {
        _ if version.wins_by_arrival() => {
            let place = if came_last {
                tr!(context: "a write", "came last")
            } else {
                tr!(context: "a write", "came first")
            };
            vec![Piece::Words(place.to_owned())]
        }
        _ if version.revision_hash() == Some(0) => {
            vec![
                Piece::Icon(Icon::Tombstone),
                Piece::Words(tr!(context: "a value", "deleted").to_owned()),
            ]
        }
        Version::Stamp { at_us, .. } => {
            // Within one millisecond, only the microseconds say which is later.
            let time = match u64::try_from(at_us) {
                Ok(us) if is_close => format!("{} s", decimal(us, 1_000_000)),
                _ => reading(at_us),
            };
            vec![Piece::Icon(Icon::Clock), Piece::Words(time)]
        }
        Version::Revision { .. } => {
            let count = version.edits().unwrap_or(0);
            let mut words = trn!(count, "{count} edit", "{count} edits");
            if let Some(hash) = version.revision_hash() {
                let more = tr!(", hash {number}", number = hash - 1);
                words = tr!("{words}{more}");
            }
            vec![Piece::Icon(Icon::Pencil), Piece::Words(words)]
        }
        Version::Dotted { .. } | Version::Log(_) => {
            Vec::from_iter(moment.version_vector_text(version).map(Piece::Words))
        }
    }
}
