//! The texts of the help: what users can do, what the symbols on the stage and the timeline mean, and the keyboard shortcuts.
//!
//! `msg!` marks each English text for translation, which happens where it is shown. The *stage* is the animated picture of the
//! replicas. On the screen, a replica is a *copy*, a link is a *wire*, and a consistency guarantee is a *promise*.

use playback::timeline_marks::MarkShape;
use scene::stage::CellState;
use text::msg;

/// What users can do.
pub const THINGS_TO_DO: [&str; 4] = [
    msg!("Change a setting, and the run changes at once."),
    msg!("Tap a copy to crash it, a wire to cut it, or a person to write and read."),
    msg!("Tap a red promise to see where it is broken."),
    msg!("Tap a word with dots under it to see what it means."),
];

/// The keys that are used most, and what they do.
pub const KEYS: [(&str, &str); 6] = [
    (
        msg!(context: "key of the keyboard", "Space"),
        msg!("play or pause"),
    ),
    ("← →", msg!("step back or forward")),
    (
        msg!(context: "key of the keyboard", "Home"),
        msg!("go to the start"),
    ),
    ("N", msg!("go to the next broken promise")),
    ("U", msg!("undo your last change")),
    (
        msg!(context: "key of the keyboard", "Escape"),
        msg!("close the panel, a menu or a view"),
    ),
];

/// The other keys.
pub const MORE_KEYS: [(&str, &str); 10] = [
    (
        msg!(context: "key of the keyboard", "Shift+N"),
        msg!("go to the previous broken promise"),
    ),
    (
        msg!(context: "key of the keyboard", "Tab, ← →, Enter"),
        msg!("choose and open something on the stage"),
    ),
    ("C", msg!("show two runs side by side")),
    ("L", msg!("open or leave the lecture view")),
    (
        msg!(context: "key of the keyboard", "Page Down"),
        msg!("in a lecture: play to the next key moment"),
    ),
    (
        msg!(context: "key of the keyboard", "Page Up"),
        msg!("in a lecture: go back one key moment"),
    ),
    (
        "↑ ↓",
        msg!("in the diagram: read the events; Enter goes there"),
    ),
    ("+ − 0", msg!("in the diagram: zoom in, zoom out, show all")),
    (
        msg!(context: "key of the keyboard", "Shift ← →"),
        msg!("in the diagram: move left or right"),
    ),
    ("?", msg!("open this help")),
];

/// The legend for the cells of a log: the state, its name, and its meaning.
pub const CELLS: [(CellState, &str, &str); 6] = [
    (
        CellState::Filled,
        msg!("Filled cell"),
        msg!(
            "A write in a log, or in a copy, on disk. After a failover, it shows its epoch, as in e2."
        ),
    ),
    (
        CellState::Memory,
        msg!("Hollow cell"),
        msg!("The same, but only in memory: a crash would lose it."),
    ),
    (
        CellState::Missing,
        msg!("Dashed cell"),
        msg!("Not there yet."),
    ),
    (
        CellState::Replaced,
        msg!("Pale cell"),
        msg!("It was here, and a later write has replaced it."),
    ),
    (
        CellState::NoOp,
        msg!("Grey cell"),
        msg!("The first entry of a new leader. It changes no data."),
    ),
    (
        CellState::Discarded,
        msg!("Striped cell"),
        msg!("Discarded, or soon to be discarded: the new leader never had it."),
    ),
];

/// What a cross on a wire means.
pub const CROSS: &str =
    msg!("A message was lost here. The link was cut or lost it, or somebody dropped it.");

/// What a cylinder means.
pub const COPY: &str = msg!("A copy of the data. It has the colour of its value.");

/// The legend for the crowns of leaders: the CSS classes, a name, and the meaning.
pub const CROWNS: [(&str, &str, &str); 2] = [
    (
        "node crowned",
        msg!("Crown"),
        msg!("The leader: the copy that takes writes."),
    ),
    (
        "node deposed",
        msg!("Hollow crown"),
        msg!(
            "It was the leader. Another replica leads in a later epoch, and this one may not know it yet."
        ),
    ),
];

/// The legend for the timeline's marks: the shape, its name, how far up it must be moved to be centred, and its meaning.
pub const MARKS: [(MarkShape, &str, f64, &str); 5] = [
    (
        MarkShape::Violation,
        msg!("Triangle"),
        4.0,
        msg!("A promise is broken."),
    ),
    (
        MarkShape::Leader,
        msg!("Small crown"),
        12.0,
        msg!("Another one leads from here on."),
    ),
    (
        MarkShape::Fault,
        msg!("Bar"),
        12.5,
        msg!("Another important event: a fault, its repair, a changed setting or a conflict."),
    ),
    (
        MarkShape::Fork,
        msg!("Small fork"),
        12.5,
        msg!("Another run was copied from this one here, and then changed."),
    ),
    (
        MarkShape::Divergence,
        msg!("Large fork"),
        9.0,
        msg!("From here on, the two compared runs differ."),
    ),
];
