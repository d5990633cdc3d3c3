//! The sizes of fonts, gaps and parts on the stage, in levels from large to small. A layout takes the first level that fits.
//!
//! The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them.

/// For each level, the largest first: the scale, and the font sizes of notes, names and values.
const LEVELS: [[f64; 4]; 7] = [
    [1.35, 16.0, 20.0, 36.0],
    [1.15, 14.0, 17.0, 30.0],
    [1.0, 13.0, 16.0, 26.0],
    [0.85, 12.0, 15.0, 22.0],
    [0.7, 12.0, 14.0, 20.0],
    [0.56, 12.0, 13.0, 19.0],
    [0.45, 12.0, 12.0, 17.0],
];

/// The level from which lines are close together, and clients have menus but no buttons.
const COMPACT_LEVEL: usize = LEVELS.len() - 1;

/// Each level beyond [`LEVELS`] shrinks everything by this factor, the fonts too.
const SHRINK_FACTOR: f64 = 0.9;

/// A stage that is narrower than this is a phone's.
const PHONE_WIDTH_MAX: f64 = 480.0;

/// The first level on a phone. Larger clients would leave too little room for the wires.
const PHONE_FIRST_LEVEL: usize = 4;

/// The smallest side of something that a finger has to hit.
pub const TOUCH_TARGET: f64 = 24.0;

/// The sizes at one level, in pixels.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Sizes {
    /// The factor by which things are larger than designed.
    pub scale: f64,
    /// Whether this is the level before the compact one, or smaller. Then clients and replicas may wrap into several rows or
    /// columns, so that the fonts need not shrink.
    pub is_tight: bool,
    /// Whether gaps and screens have shrunk, so that the fonts need not.
    pub is_compact: bool,
    /// The font size of notes.
    pub small_font: f64,
    /// The font size of names.
    pub name_font: f64,
    /// The font size of values.
    pub value_font: f64,
    /// The height of a line with a note, a tag or log entries.
    pub line_h: f64,
    /// The usual gap between two things.
    pub gap: f64,
    /// The radius of a client's circle.
    pub client_r: f64,
    /// The height of a client's screen, which shows what it has read.
    pub screen_h: f64,
    /// The height of a client's buttons; 0 if there is no room for them.
    pub button_h: f64,
    /// The diameter of a slot, which fills when a replica acknowledges a write.
    pub slot_diameter: f64,
    /// Half the height of a chip, the badge of a message in flight.
    pub chip_r: f64,
}

impl Sizes {
    /// Returns the sizes at a level, from 0 for the largest, on a stage of this width.
    pub fn at_level(level: usize, width: f64) -> Sizes {
        let first_level = if is_phone(width) {
            PHONE_FIRST_LEVEL
        } else {
            0
        };
        let level = first_level + level;
        let [scale, small_font, name_font, value_font] = LEVELS[level.min(COMPACT_LEVEL)];
        // `SHRINK_FACTOR` to the power of the number of levels beyond the table.
        let zoom = (COMPACT_LEVEL..level).fold(1.0, |zoom, _| zoom * SHRINK_FACTOR);
        let small_font = zoom * small_font;
        let scale = zoom * scale;
        let is_compact = level >= COMPACT_LEVEL;
        let line_h = if is_compact { 1.3 } else { 1.5 } * small_font;
        Sizes {
            scale,
            is_tight: level + 1 >= COMPACT_LEVEL,
            is_compact,
            small_font,
            name_font: zoom * name_font,
            value_font: zoom * value_font,
            line_h,
            gap: 10.0 * scale,
            client_r: 28.0 * scale,
            screen_h: line_h + 2.0 * line_h.max(29.0 * scale) + 12.0 * scale,
            button_h: if is_compact {
                0.0
            } else {
                (30.0 * scale).max(TOUCH_TARGET)
            },
            slot_diameter: 26.0 * scale,
            chip_r: (12.5 * scale).max(0.86 * small_font),
        }
    }

    /// Whether the fonts are smaller than they should ever be. Only a scenario that fits in no other way gets such sizes.
    pub fn has_shrunk_fonts(&self) -> bool {
        let [_, small_font_min, ..] = LEVELS[COMPACT_LEVEL];
        self.small_font < small_font_min
    }

    /// The least width at which the bars of the write and read quorums have their formula (W + R > N) beside them, and not above.
    pub fn wide_quorum_bars_w(&self) -> f64 {
        46.0 * self.small_font
    }

    /// The height of a line with a name.
    pub fn name_h(&self) -> f64 {
        1.4 * self.name_font
    }
}

/// Whether a stage of this width is a phone's.
pub(crate) fn is_phone(width: f64) -> bool {
    width < PHONE_WIDTH_MAX
}
