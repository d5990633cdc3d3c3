//! Draws the end of a replica's log as a row of cells, one for each entry. Without logs, the cells show the last writes.
//!
//! Cells are drawn only if the scenario's explanation needs them. An *epoch* is a leader's term, and the first is 1. A `Position`
//! is the epoch and the index of an entry.

use replication::primitives::ids::{Change, PartitionId, Position, WriteId};
use replication::run::NodeView;
use replication::scenario::Conflicts;
use run_index::{LogVisibility, Moment, entry_at};

use crate::appearance::{Appearance, hue_class_or_grey};
use crate::shapes::geometry::Rect;
use crate::shapes::glyphs;
use crate::shapes::label::TextAnchor;
use crate::shapes::tone::Hue;
use crate::stage::layout::Layout;
use crate::stage::pen::Pen;

/// The maximum number of cells in a row.
const COLUMNS: usize = 5;

/// The cells of one log. `None` leaves a column empty.
pub(super) type Row = Vec<Option<Cell>>;

/// An entry of a log, or a write.
pub(super) struct Cell {
    state: CellState,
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
    /// The CSS class.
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

/// Whether cells are drawn. The scenario's `show_logs` decides, if it is set. Otherwise the display options choose a rule: for
/// several keys, or for a Raft election, which compares logs. The latter skips exercises (scenarios with a goal), which are not
/// about their elections.
fn are_shown(moment: &Moment<'_>) -> bool {
    let scenario = moment.run.scenario();
    let is_needed = || match moment.display.logs {
        LogVisibility::ForSeveralKeys => moment.structure.keys > 1,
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
    let has_later_epoch = |node: &NodeView| node.logs.iter().any(|log| log.epoch > 1);
    moment
        .partitions()
        .any(|partition| moment.leader(partition).is_none())
        || moment.replicas().any(has_later_epoch)
}

/// The non-empty rows of a replica, one for each partition. A column has the same log index at every replica.
pub(super) fn rows(moment: &Moment<'_>, node: &NodeView) -> Vec<Row> {
    let mut rows = if !are_shown(moment) {
        Vec::new()
    } else if moment.has_logs() {
        let row = |partition| log_cells(moment, node, partition);
        moment.partitions().map(row).collect()
    } else {
        vec![recent_cells(moment, node)]
    };
    rows.retain(|row| !row.is_empty());
    rows
}

fn log_cells(moment: &Moment<'_>, node: &NodeView, partition: PartitionId) -> Row {
    let Some(log) = moment.log(node.id, partition) else {
        return Vec::new();
    };
    let leader_log = moment.last_leader_log(partition);
    let lengths = moment
        .replicas()
        .filter_map(|node| moment.log(node.id, partition));
    let last_index = lengths.map(|log| log.length).max().unwrap_or(0);
    let first_index = last_index.saturating_sub(COLUMNS as u32 - 1).max(1);
    let shows_epochs = has_leader_failed(moment);
    let new_cell = |state, write: Option<WriteId>, position: Position| Cell {
        state,
        hue: write.map(|write| moment.hue(write)),
        label: match write {
            Some(write) if !shows_epochs => write.0.to_string(),
            _ => format!("e{}", position.epoch),
        },
    };
    let cell = |index| {
        // The replica has deleted the start of its log, up to `trimmed`.
        if index <= log.trimmed {
            return None;
        }
        let leader_entry = leader_log.and_then(|leader| entry_at(leader.log, index));
        let Some(entry) = entry_at(log, index) else {
            return leader_entry
                .map(|expected| new_cell(CellState::Missing, expected.write, expected.position));
        };
        let differs = match leader_entry {
            Some(expected) => expected.position != entry.position,
            // The entry is beyond the end of the leader's log, and will be truncated if its epoch is older.
            None => leader_log
                .is_some_and(|leader| leader.leads && leader.log.epoch > entry.position.epoch),
        };
        let state = if differs {
            CellState::Discarded
        } else if entry.write.is_none() {
            CellState::NoOp
        } else if index > log.persisted {
            CellState::Memory
        } else {
            CellState::Filled
        };
        Some(new_cell(state, entry.write, entry.position))
    };
    (first_index..last_index + 1).map(cell).collect()
}

/// The cells without a log: the last writes, whether or not the replica has them.
fn recent_cells(moment: &Moment<'_>, node: &NodeView) -> Row {
    let (writes, merges) = (
        &moment.index.writes,
        moment.structure.conflicts == Conflicts::Merge,
    );
    let cell = |write: WriteId| {
        let info = writes.get(write)?;
        let mut values = Moment::values_with_siblings(&node.held, &node.siblings, info.key);
        let is_current = values.any(|held| held.write == Some(write))
// A change that merges stays a part of the value.
|| (merges && !matches!(info.change, Change::Set(_)));
        let state = if !writes.was_stored(write, node.id, moment.happened) {
            CellState::Missing
        } else if is_current {
            CellState::Filled
        } else {
            CellState::Replaced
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

pub(super) fn count_discarded(rows: &[Row]) -> usize {
    let cells = rows.iter().flatten().flatten();
    cells
        .filter(|cell| cell.state == CellState::Discarded)
        .count()
}

fn column_width(font_size: f64, row: &Row) -> f64 {
    let longest = row.iter().flatten().map(|cell| cell.label.len()).max();
    (1.05 + 0.55 * longest.unwrap_or(1) as f64) * font_size
}

/// Drops the oldest cells that don't fit at the narrowest replica. With fewer columns than another, a replica would seem to lack
/// an entry.
pub(super) fn trim_to_fit(layout: &Layout, rows: &mut [Row]) {
    let replicas = layout.nodes.iter().take(layout.spec.replicas);
    let narrowest = replicas.fold(f64::MAX, |min, areas| min.min(areas.notes.w));
    for row in rows {
        let fitting = (narrowest / column_width(layout.sizes.small_font, row)) as usize;
        row.drain(..row.len().saturating_sub(fitting.min(COLUMNS)));
    }
}

/// Draws a row that fits into `line`.
pub(super) fn draw(
    pen: &mut Pen<'_>,
    line: Rect,
    anchor: TextAnchor,
    row: &Row,
    shows_verdicts: bool,
) {
    let font_size = pen.sizes.small_font;
    let w = column_width(font_size, row);
    let indent = match anchor {
        TextAnchor::Middle => 0.5 * (line.w - row.len() as f64 * w),
        _ => 0.0,
    };
    let left = line.x + indent;
    for (column, cell) in row.iter().enumerate() {
        let Some(cell) = cell else { continue };
        let state = match cell.state {
            CellState::Discarded if !shows_verdicts => CellState::Filled,
            state => state,
        };
        let rect = Rect::new(left + column as f64 * w, line.y, w, line.h).grown(-0.1 * font_size);
        let class = format!("cell {} {}", state.class(), hue_class_or_grey(cell.hue));
        pen.rect(&class, rect, 0.2 * font_size);
        if state == CellState::Discarded {
            pen.path("hatch", glyphs::hatch(rect));
        }
        let text_class = match state {
            CellState::Missing => continue,
            CellState::Filled => format!("number on-hue {}", hue_class_or_grey(cell.hue)),
            _ => "number".to_owned(),
        };
        pen.note(&text_class, rect, TextAnchor::Middle, &cell.label);
    }
}
