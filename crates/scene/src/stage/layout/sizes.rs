//! How large things are.

/// The scale and the three sizes of type at each level, the largest first.
const LEVELS: [[f64; 4]; 7] = [
    [1.35, 16.0, 20.0, 36.0],
    [1.15, 14.0, 17.0, 30.0],
    [1.0, 13.0, 16.0, 26.0],
    [0.85, 12.0, 15.0, 22.0],
    [0.7, 12.0, 14.0, 20.0],
    [0.56, 12.0, 13.0, 19.0],
    [0.45, 12.0, 12.0, 17.0],
];

/// The level at which people have no buttons, and lines are close together. Their menus offer the same.
const COMPACT: usize = LEVELS.len() - 1;

/// Beyond these levels, each further one shrinks everything by this factor, the type too.
const SHRINK: f64 = 0.9;

/// A stage that is narrower than this is a phone's.
const PHONE_W: f64 = 480.0;

/// The first level on a phone. Larger people would leave too little for the wires.
const PHONE_LEVEL: usize = 4;

/// The smallest side of something that a finger has to hit.
pub const TARGET: f64 = 24.0;

/// Sizes in pixels.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Sizes {
    /// The factor by which things are larger than designed.
    pub scale: f64,
    /// Whether the type would have to shrink next. Before that, people and copies may stand in several lines.
    pub is_tight: bool,
    /// Whether gaps and screens have shrunk, so that the type need not.
    pub is_compact: bool,
    /// The font size of notes.
    pub small: f64,
    /// The font size of names.
    pub name: f64,
    /// The font size of values.
    pub value: f64,
    /// The height of a line with a note, a tag or cells.
    pub line: f64,
    /// The usual gap between two things.
    pub gap: f64,
    /// The radius of a person's circle.
    pub person_r: f64,
    /// The height of a person's screen.
    pub screen_h: f64,
    /// The height of a person's buttons; 0 if there is no room for them.
    pub button_h: f64,
    /// The diameter of a slot.
    pub slot: f64,
    /// Half the height of a message.
    pub chip_r: f64,
}

impl Sizes {
    /// The sizes at a level, from 0 for the largest, on a stage of this width.
    pub fn at(level: usize, width: f64) -> Sizes {
        let level = level + if is_phone(width) { PHONE_LEVEL } else { 0 };
        let [scale, small, name, value] = LEVELS[level.min(COMPACT)];
        let zoom = (COMPACT..level).fold(1.0, |zoom, _| zoom * SHRINK);
        let small = zoom * small;
        let scale = zoom * scale;
        let is_compact = level >= COMPACT;
        let line = if is_compact { 1.3 } else { 1.5 } * small;
        Sizes {
            scale,
            is_tight: level + 1 >= COMPACT,
            is_compact,
            small,
            name: zoom * name,
            value: zoom * value,
            line,
            gap: 10.0 * scale,
            person_r: 28.0 * scale,
            screen_h: line + 2.0 * line.max(29.0 * scale) + 12.0 * scale,
            button_h: if level >= COMPACT {
                0.0
            } else {
                (30.0 * scale).max(TARGET)
            },
            slot: 26.0 * scale,
            chip_r: (12.5 * scale).max(0.86 * small),
        }
    }

    /// Whether the type is smaller than it should ever be. Only a cast that fits in no other way gets such sizes.
    pub fn is_shrunk(&self) -> bool {
        self.small < LEVELS[COMPACT][1]
    }

    /// The least width at which the bars of W and R have their verdict beside them, and not above.
    pub fn bars_beside_w(&self) -> f64 {
        46.0 * self.small
    }

    /// The height of a line with a name.
    pub fn name_h(&self) -> f64 {
        1.4 * self.name
    }
}

/// Whether a stage of this width is a phone's.
pub(crate) fn is_phone(width: f64) -> bool {
    width < PHONE_W
}
