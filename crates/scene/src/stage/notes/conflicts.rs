//! The note on a write conflict at a replica: the rule that has resolved it, and a row for each of the two writes.
//!
//! A row has the write's value, struck out if it has lost, and what the rule compares, such as a timestamp.
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. A `verdict` note is hidden in
//! exams. *Siblings* are concurrent values of one key that a replica keeps side by side.

use narration::quantity::decimal;
use narration::{VectorWording, Wording};
use replication::primitives::ids::{Change, KeyId, Value, Version, WriteId};
use replication::run::NodeView;
use replication::trace::{Kept, Kind};
use run_index::Moment;
use text::{tr, trn};

use super::collision::Collision;
use super::icons::Icon;
use super::note::{Element, Line, Note, ValueState};
use super::timers::clock_text;
use crate::appearance::Appearance;
use crate::shapes::tone::Tone;

/// The limit on the listed items of a merged set.
const ITEMS_MAX: usize = 5;
/// From this many siblings on, the note is about their number, and lists only this many.
const PILE_MIN: usize = 4;
/// The [`Version::revision_hash`] of a deletion. That of an edit is higher.
const DELETION_HASH: u16 = 0;

/// The note on the latest collision of two writes, if that was at this node.
pub(super) fn note(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !moment.is_leaderless() && !moment.is_multi_leader() {
        return None;
    }
    let collision = Collision::latest(moment).filter(|collision| collision.node == node.id)?;
    let note = describe(moment, node, &collision);
    Some(note.since_us(collision.at_us).verdict())
}

fn describe(moment: &Moment<'_>, node: &NodeView, collision: &Collision) -> Note {
    let [first, second] = collision.winner_first();
    // The writes' numbers as text: "#7".
    let (one, other) = (moment.write_number(first), moment.write_number(second));
    let values = Moment::values_with_siblings(&node.held, &node.siblings, collision.key);
    let siblings: Vec<WriteId> = values.filter_map(|held| held.write).collect();
    let value = |write, state| vec![Element::value(moment, write, state)];
    let row = |write, state| {
        let mut row = value(write, state);
        row.extend(criterion(moment, collision, write));
        row
    };
    match collision.kept {
        Kept::There | Kept::Came => {
            // `first` has won. Writes are numbered in the order in which they begin, and dropping an older one does no harm.
            let is_harmful = collision.is_concurrent || second > first;
            let tone = if is_harmful { Tone::Bad } else { Tone::Muted };
            Note::new("conflict", tone, &winning_rule(moment, collision))
                .rows(vec![
                    row(first, ValueState::Present),
                    row(second, ValueState::Lost),
                ])
                .aria(tr!("it has kept {one} and dropped {other}"))
        }
        Kept::Refused => {
            let long = tr!("conflict: the second is refused");
            let short = tr!(context: "a request", "refused");
            Note::new("conflict", Tone::Warn, &[long, short])
                .rows(vec![
                    value(first, ValueState::Present),
                    value(second, ValueState::Lost),
                ])
                .aria(tr!("it has kept {one} and refused {other}"))
        }
        Kept::Both if siblings.len() >= PILE_MIN => {
            let count = siblings.len();
            let counted = trn!(count, "{count} sibling", "{count} siblings");
            let last = siblings.iter().rev().take(PILE_MIN);
            let rows = last.map(|write| value(*write, ValueState::Present));
            let total = vec![Element::Text(tr!("{count} in all"))];
            let wordings = [tr!("siblings pile up"), tr!("siblings")];
            Note::new("conflict", Tone::Bad, &wordings)
                .rows(rows.chain([total]).collect())
                .aria(tr!("it keeps {siblings}", siblings = counted))
        }
        Kept::Both => {
            let wordings = [tr!("conflict: both stay, as siblings"), tr!("both stay")];
            Note::new("conflict", Tone::Warn, &wordings)
                .rows(Vec::from(
                    [first, second].map(|write| row(write, ValueState::Present)),
                ))
                .aria(tr!("it keeps both {one} and {other}"))
        }
        Kept::Merged => {
            let long = tr!("conflict: both changes merge");
            let short = tr!(context: "two writes", "merged");
            Note::new("conflict", Tone::Ok, &[long, short])
                .rows(merge_rows(moment, node, collision.key, [first, second]))
                .aria(tr!("it has merged {one} and {other}"))
        }
    }
}

/// The rule by which one write has won, in a long and a short wording.
fn winning_rule(moment: &Moment<'_>, collision: &Collision) -> [&'static str; 2] {
    let [winner, loser] = collision.winner_first();
    let versions = [winner, loser].map(|write| version_of(moment, write));
    let [winner_version, _] = versions;
    // A `Revision` is compared by its number of edits and then by a hash, and a `Stamp` by its time. What a version lacks is
    // `None`.
    let [winner_hash, loser_hash] = versions.map(|version| version?.revision_hash());
    let [winner_edits, loser_edits] = versions.map(|version| version?.edits());
    let [winner_us, loser_us] = versions.map(timestamp_us);
    let is_edit = winner_hash.is_some_and(|hash| hash != DELETION_HASH);
    match winner_version {
        Some(version) if version.wins_by_arrival() => [
            tr!("conflict: the last to arrive wins"),
            tr!("last to arrive"),
        ],
        _ if is_edit && loser_hash == Some(DELETION_HASH) => [
            tr!("conflict: an edit beats a deletion"),
            tr!("the edit wins"),
        ],
        Some(Version::Revision { .. }) if winner_edits != loser_edits => {
            [tr!("conflict: more edits win"), tr!("more edits win")]
        }
        Some(Version::Revision { .. }) if winner_hash > loser_hash => {
            [tr!("a tie: the higher hash wins"), tr!("the hash decides")]
        }
        Some(Version::Revision { .. }) => [tr!("a tie: the later region wins"), tr!("a tie")],
        Some(Version::Stamp { .. }) if collision.is_concurrent && winner_us == loser_us => {
            [tr!("the same time: a fixed rule picks one"), tr!("a tie")]
        }
        _ if collision.is_concurrent => [
            tr!("conflict: the later timestamp wins"),
            tr!("the later one wins"),
        ],
        _ if loser > winner => [
            tr!("the newer write has the older time"),
            tr!("the later clock wins"),
        ],
        _ => [tr!("the older write is ignored"), tr!("older: ignored")],
    }
}

/// What the rule compares for one write: its order of arrival, timestamp, number of edits or version vector.
fn criterion(moment: &Moment<'_>, collision: &Collision, write: WriteId) -> Line {
    let Some(version) = version_of(moment, write) else {
        return Vec::new();
    };
    match version {
        _ if version.wins_by_arrival() => {
            let order = if write == collision.incoming {
                tr!(context: "a write", "came last")
            } else {
                tr!(context: "a write", "came first")
            };
            vec![Element::Text(order.to_owned())]
        }
        _ if version.revision_hash() == Some(DELETION_HASH) => {
            let text = tr!(context: "a value", "deleted").to_owned();
            vec![Element::Icon(Icon::Tombstone), Element::Text(text)]
        }
        Version::Stamp { at_us, .. } => {
            // Within one millisecond, only the microseconds say which is later.
            let writes = [collision.stored, collision.incoming];
            let [a, b] = writes.map(|write| timestamp_us(version_of(moment, write)));
            let look_equal = a != b && a.map(clock_text) == b.map(clock_text);
            let time = match u64::try_from(at_us) {
                Ok(us) if look_equal => format!("{} s", decimal(us, 1_000_000)),
                _ => clock_text(at_us),
            };
            vec![Element::Icon(Icon::Clock), Element::Text(time)]
        }
        Version::Revision { .. } => {
            let count = version.edits().unwrap_or(0);
            let mut text = trn!(count, "{count} edit", "{count} edits");
            if let Some(hash) = version.revision_hash() {
                let more = tr!(", hash {number}", number = hash - 1);
                text = tr!("{words}{more}", words = text);
            }
            vec![Element::Icon(Icon::Pencil), Element::Text(text)]
        }
        Version::Dotted { .. } | Version::Log(_) => {
            Vec::from_iter(moment.version_vector_text(version).map(Element::Text))
        }
    }
}

/// Both changes, and the value that they make. A long set has a row for each item instead.
fn merge_rows(moment: &Moment<'_>, node: &NodeView, key: KeyId, writes: [WriteId; 2]) -> Vec<Line> {
    let held = node.held[usize::from(key.0)];
    let change_of = |id| moment.index.writes.get(id).map(|write| write.change);
    if moment.is_too_long_to_list(held.value)
        && let Value::Set(items) = held.value
    {
        let mut names: Vec<&str> = items.iter().map(|item| moment.item_name(item)).collect();
        names.sort_unstable();
        // An item that one of the two writes has inserted has that write's colour.
        let row = |name: &str| {
            let inserts = |write: &WriteId| matches!(change_of(*write), Some(Change::Insert(item)) if moment.item_name(item) == name);
            vec![match writes.into_iter().find(inserts) {
                Some(write) => Element::Value(
                    name.to_owned(),
                    Some(moment.hue(write)),
                    ValueState::Present,
                ),
                None => Element::Text(name.to_owned()),
            }]
        };
        return names.into_iter().take(ITEMS_MAX).map(row).collect();
    }
    // A sum begins with what the counter is without the two changes.
    let undo = |sum, write| match (sum, change_of(write)?) {
        (Value::Number(sum), Change::Add(amount)) => sum.checked_sub(amount).map(Value::Number),
        _ => None,
    };
    let base = writes.into_iter().try_fold(held.value, undo);
    let base = base.map(|value| Element::Text(moment.value_label(key, value)));
    let changes = writes.map(|write| Element::request(moment, write, ValueState::Present));
    let hue = held.write.map(|write| moment.hue(write));
    let result = Element::Value(
        moment.value_label(key, held.value),
        hue,
        ValueState::Present,
    );
    vec![
        base.into_iter().chain(changes).collect(),
        vec![Element::Text("=".to_owned()), result],
    ]
}

fn version_of(moment: &Moment<'_>, id: WriteId) -> Option<Version> {
    let mut records = moment.recent_records();
    records.find_map(|record| match record.kind {
        Kind::Stored { write, version, .. } if write == id => Some(version),
        _ => None,
    })
}

fn timestamp_us(version: Option<Version>) -> Option<i64> {
    match version? {
        Version::Stamp { at_us, .. } => Some(at_us),
        _ => None,
    }
}
