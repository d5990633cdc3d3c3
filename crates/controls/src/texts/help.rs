//! The texts of the help: what the signs on the stage and the time line mean, and what the keys do.

use scene::stage::CellState;

use crate::playback::marks::MarkShape;

/// A key, and what it does.
pub const KEYS: &[(&str, &str)] = &[
    ("Space", "play or pause"),
    ("→", "step to the next event"),
    ("←", "step back"),
    ("Home", "to the start"),
    ("N", "to the next broken promise"),
    ("Shift+N", "to the broken promise before"),
    ("U", "undo: back to the run before your last change"),
    (
        "C",
        "compare this run with another; press again to come back",
    ),
    (
        "L",
        "lecture view: large, for a room; press again to come back",
    ),
    (
        "Page Down",
        "in the lecture view: play to the next key moment; press again to jump there",
    ),
    (
        "Page Up",
        "in the lecture view: back to the key moment before",
    ),
    ("Escape", "close what is open"),
    ("?", "this list"),
    (
        "↑ ↓",
        "in the diagram: what happened before or next, in words; Enter goes there",
    ),
    ("+ − 0", "in the diagram: closer, further, all of the run"),
    ("Shift ← →", "in the diagram: earlier, later"),
];

/// A cell of a log, what it looks like, and what it means.
pub const CELLS: [(CellState, &str, &str); 6] = [
    (
        CellState::Filled,
        "Filled cell",
        "A write in a log, or in a copy, on disk.",
    ),
    (
        CellState::Memory,
        "Hollow cell",
        "The same, but only in memory: a crash would lose it.",
    ),
    (CellState::Missing, "Dashed cell", "Not there yet."),
    (
        CellState::Replaced,
        "Pale cell",
        "It was here, and a later write has replaced it.",
    ),
    (
        CellState::NoOp,
        "Grey bar",
        "The first entry of a new leader. It changes no data.",
    ),
    (
        CellState::Discarded,
        "Striped cell",
        "Discarded, or soon to be discarded: the new leader never had it.",
    ),
];

/// What a cross on a wire means.
pub const CROSS: &str =
    "A message was lost here. The link was cut or lost it, or somebody dropped it.";

/// The classes of a replica that mark leaders, what they look like, and what they mean.
pub const CROWNS: [(&str, &str, &str); 2] = [
    ("node crowned", "Crown", "It leads."),
    (
        "node deposed",
        "Hollow crown",
        "It was the leader. Another replica leads in a later epoch, and this one may not know it yet.",
    ),
];

/// A mark of the time line, what it looks like, how far up it has to be moved to be centred, and what it means.
pub const MARKS: [(MarkShape, &str, f64, &str); 5] = [
    (MarkShape::Broken, "Triangle", 4.0, "A promise is broken."),
    (
        MarkShape::Leader,
        "Small crown",
        12.0,
        "Another one leads from here on.",
    ),
    (
        MarkShape::Fault,
        "Bar",
        12.5,
        "Another important event: a fault, its repair, a changed setting or a conflict.",
    ),
    (
        MarkShape::Fork,
        "Small fork",
        12.5,
        "Another run was copied from this one here, and then changed.",
    ),
    (
        MarkShape::Parting,
        "Large fork",
        9.0,
        "From here on, the two compared runs differ.",
    ),
];
