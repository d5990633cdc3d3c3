//! The cells of a copy: the last entries of its log, or the last writes. They are drawn if a story argues from them.

use replication::primitives::ids::{Change, PartitionId, Position, WriteId};
use replication::run::NodeView;
use replication::scenario::Conflicts;
use run_index::{Logs, Moment, entry_at};

use crate::appearance::{Appearance, hue_class_or_grey};
use crate::shapes::geometry::Rect;
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::tone::Hue;
use crate::stage::pen::Pen;

/// The most cells in a row.
pub(in crate::stage) const COLUMNS: usize = 5;

/// An entry of a log, or a write.
pub(in crate::stage) struct Cell {
    pub state: CellState,
    hue: Option<Hue>,
    /// The number of the write or, once a leader has failed, the epoch of the entry: "e2".
    label: String,
}

/// How a cell is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CellState {
    /// On the disk: filled with its colour.
    Filled,
    /// In memory only: outlined in its colour.
    Memory,
    /// The leader has it, but this replica does not: dashed.
    Missing,
    /// The leader with the highest epoch does not have it, so it will be discarded: hatched.
    Discarded,
    /// A new leader's first entry, which changes nothing: grey.
    NoOp,
    /// Without a log: it was here, but something newer has replaced it. Filled faintly.
    Replaced,
}

impl CellState {
    /// Its class in style sheets.
    pub fn class(self) -> &'static str {
        match self {
            CellState::Filled => "c-filled",
            CellState::Memory => "c-memory",
            CellState::Missing => "c-missing",
            CellState::Discarded => "c-discarded",
            CellState::NoOp => "c-noop",
            CellState::Replaced => "c-replaced",
        }
    }
}

/// Whether a scenario asks for cells. Raft's elections compare logs, so they need them, unless they are only the setting of an
/// exercise.
pub(in crate::stage) fn are_shown(moment: &Moment<'_>) -> bool {
    let scenario = moment.run.scenario();
    let is_needed = || match moment.display.logs {
        Logs::ForSeveralKeys => moment.structure.keys > 1,
        _ => {
            scenario.goal.is_none()
                && scenario.settings.options.raft_election
                && has_leader_failed(moment)
        }
    };
    !moment.is_leaderless()
        && scenario.document["show_logs"]
            .as_bool()
            .unwrap_or_else(is_needed)
}

fn has_leader_failed(moment: &Moment<'_>) -> bool {
    let has_moved_on = |node: &NodeView| node.logs.iter().any(|log| log.epoch > 1);
    moment
        .partitions()
        .any(|partition| moment.leader(partition).is_none())
        || moment.replicas().any(has_moved_on)
}

/// The rows of cells: one for each partition. A column has the same log index at every copy.
pub(in crate::stage) fn rows(moment: &Moment<'_>, node: &NodeView) -> Vec<Vec<Option<Cell>>> {
    if moment.has_logs() {
        moment
            .partitions()
            .map(|partition| log_cells(moment, node, partition))
            .collect()
    } else {
        vec![recent_cells(moment, node)]
    }
}

fn log_cells(moment: &Moment<'_>, node: &NodeView, partition: PartitionId) -> Vec<Option<Cell>> {
    let Some(log) = moment.log(node.id, partition) else {
        return Vec::new();
    };
    let reference = moment.last_leader_log(partition);
    let lengths = moment
        .replicas()
        .filter_map(|node| moment.log(node.id, partition));
    let last = lengths.map(|log| log.length).max().unwrap_or(0);
    let first = last.saturating_sub(COLUMNS as u32 - 1).max(1);
    let has_epochs = has_leader_failed(moment);
    let labelled = |state, write: Option<WriteId>, position: Position| Cell {
        state,
        hue: write.map(|write| moment.hue(write)),
        label: match write {
            Some(write) if !has_epochs => write.0.to_string(),
            _ => format!("e{}", position.epoch),
        },
    };
    let cell = |index| {
        if index <= log.trimmed {
            return None;
        }
        let authoritative = reference.and_then(|reference| entry_at(reference.log, index));
        let Some(entry) = entry_at(log, index) else {
            return authoritative
                .map(|other| labelled(CellState::Missing, other.write, other.position));
        };
        let differs = match authoritative {
            Some(other) => other.position != entry.position,
            // This entry is beyond the leader's end. If its epoch is older than the leader's, the leader will truncate
            // it.
            None => reference.is_some_and(|reference| {
                reference.leads && reference.log.epoch > entry.position.epoch
            }),
        };
        let state = match () {
            () if differs => CellState::Discarded,
            () if entry.write.is_none() => CellState::NoOp,
            () if index > log.persisted => CellState::Memory,
            () => CellState::Filled,
        };
        Some(labelled(state, entry.write, entry.position))
    };
    (first..last + 1).map(cell).collect()
}

/// The cells without a log: the last writes, whether or not the replica has them.
fn recent_cells(moment: &Moment<'_>, node: &NodeView) -> Vec<Option<Cell>> {
    let merges = moment.structure.conflicts == Conflicts::Merge;
    let cell = |write: WriteId| {
        let facts = moment.index.writes.get(write)?;
        let mut held = Moment::values_with_siblings(&node.held, &node.siblings, facts.key);
        let stands = held.any(|held| held.write == Some(write))
            // A change that merges stays a part of the value.
            || (merges && !matches!(facts.change, Change::Set(_)));
        let state = match moment
            .index
            .writes
            .was_stored(write, node.id, moment.happened)
        {
            false => CellState::Missing,
            true if stands => CellState::Filled,
            true => CellState::Replaced,
        };
        Some(Cell {
            state,
            hue: Some(moment.hue(write)),
            label: write.0.to_string(),
        })
    };
    moment
        .recent_writes(|_| true)
        .into_iter()
        .map(cell)
        .collect()
}

/// The distance between two cells of a row, in type of this size.
fn step(small: f64, row: &[Option<Cell>]) -> f64 {
    let longest = row.iter().flatten().map(|cell| cell.label.len()).max();
    (1.05 + 0.55 * longest.unwrap_or(1) as f64) * small
}

/// How many of the last cells of a row fit into a width.
pub(in crate::stage) fn fitting(small: f64, w: f64, row: &[Option<Cell>]) -> usize {
    row.len().min(COLUMNS).min((w / step(small, row)) as usize)
}

/// Draws a row that fits into its line.
pub(in crate::stage) fn draw(
    pen: &mut Pen<'_>,
    line: Rect,
    anchor: TextAnchor,
    row: &[Option<Cell>],
    shows_verdicts: bool,
) {
    let small = pen.sizes.small;
    let step = step(small, row);
    let spare = line.w - row.len() as f64 * step;
    let left = line.x
        + if anchor == TextAnchor::Middle {
            0.5 * spare
        } else {
            0.0
        };
    for (column, cell) in row.iter().enumerate() {
        let Some(Cell {
            state,
            hue,
            ref label,
        }) = *cell
        else {
            continue;
        };
        let state = match state {
            CellState::Discarded if !shows_verdicts => CellState::Filled,
            _ => state,
        };
        let at = Rect::new(left + column as f64 * step, line.y, step, line.h).grown(-0.1 * small);
        let class = format!("cell {} {}", state.class(), hue_class_or_grey(hue));
        pen.rect(&class, at, 0.2 * small);
        if state == CellState::Discarded {
            pen.path("hatch", glyphs::hatch(at));
        }
        if state != CellState::Missing {
            let ink = if state == CellState::Filled {
                format!("number on-hue {}", hue_class_or_grey(hue))
            } else {
                "number".to_owned()
            };
            pen.note(&ink, at, TextAnchor::Middle, label);
        }
    }
}
