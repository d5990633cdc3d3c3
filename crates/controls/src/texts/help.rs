//! The texts of the help: what visitors can do, what the signs on the stage and the time line mean, and what the keys do.

use scene::stage::CellState;

use crate::playback::marks::MarkShape;

/// What visitors can do.
pub const THINGS_TO_DO: [&str; 4] = [
    "Change a setting, and the run changes at once.",
    "Tap a copy to crash it, a wire to cut it, or a person to write and read.",
    "Tap a red promise to see where it is broken.",
    "Tap a word with dots under it to see what it means.",
];

/// The keys that are used most, and what they do.
pub const KEYS: [(&str, &str); 6] = [
    ("Space", "play or pause"),
    ("← →", "step back or forward"),
    ("Home", "go to the start"),
    ("N", "go to the next broken promise"),
    ("U", "undo your last change"),
    ("Escape", "close the panel, a menu or a view"),
];

/// The other keys.
pub const MORE_KEYS: [(&str, &str); 10] = [
    ("Shift+N", "go to the previous broken promise"),
    ("Tab, Enter", "choose and open something on the stage"),
    ("C", "show two runs side by side"),
    ("L", "open or leave the lecture view"),
    ("Page Down", "in a lecture: play to the next key moment"),
    ("Page Up", "in a lecture: go back one key moment"),
    ("↑ ↓", "in the diagram: read the events; Enter goes there"),
    ("+ − 0", "in the diagram: zoom in, zoom out, show all"),
    ("Shift ← →", "in the diagram: move left or right"),
    ("?", "open this help"),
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

/// What a cylinder means.
pub const COPY: &str = "A copy of the data. It has the colour of its value.";

/// The classes of a replica that mark leaders, what they look like, and what they mean.
pub const CROWNS: [(&str, &str, &str); 2] = [
    (
        "node crowned",
        "Crown",
        "The leader: the copy that takes writes.",
    ),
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
