//! The global palette of a GIF. It grows with the frames, so no frame has to be painted twice.
//!
//! A drawing has a few flat colours, which the palette gets exactly. All others are the anti-aliased edges between them.

use std::cmp::Reverse;

use foldhash::{HashMap, HashMapExt};

/// Red, green and blue.
pub type Rgb = [u8; 3];

/// The index for a pixel that stays as it is.
pub const TRANSPARENT: u8 = 0;
/// A colour is flat if this many pixels of a frame have it.
const FLAT_PIXELS_MIN: u32 = 64;
/// From this size on, the palette takes only very different edge colours, to leave room for the flat colours of later frames.
const CROWDED_FROM: usize = 192;

pub struct Palette {
    colours: Vec<Rgb>,
    /// For each colour seen so far: its index, or that of the nearest colour.
    indices: HashMap<Rgb, u8>,
}

impl Palette {
    pub fn new() -> Palette {
        Palette {
            // Entry 0 is reserved for `TRANSPARENT`.
            colours: vec![Rgb::default()],
            indices: HashMap::new(),
        }
    }

    /// Assigns an index to each colour, the most frequent one first. Each comes with a number of pixels, and may come again.
    pub fn add_colours(&mut self, pixels: impl Iterator<Item = (Rgb, u32)>) {
        let mut counts: HashMap<Rgb, u32> = HashMap::new();
        pixels.for_each(|(colour, count)| *counts.entry(colour).or_default() += count);
        let mut counts = Vec::from_iter(counts);
        // A colour that has an index is only considered again if it is flat, as it may deserve an entry of its own.
        counts.retain(|(colour, count)| {
            *count >= FLAT_PIXELS_MIN || !self.indices.contains_key(colour)
        });
        counts.sort_unstable_by_key(|(colour, count)| (Reverse(*count), *colour));
        for (colour, count) in counts {
            let (squared_distance, mut index) = self.nearest(colour);
            // `tolerance` is the distance in RGB up to which the nearest entry will do. It grows as the palette fills.
            let used = self.colours.len();
            let is_crowded = used >= CROWDED_FROM;
            let tolerance = if count >= FLAT_PIXELS_MIN {
                if is_crowded { 6 } else { 0 }
            } else if is_crowded {
                48
            } else {
                12 + used / 8
            };
            // The conversion fails once all 256 entries are used.
            if let Ok(free) = u8::try_from(used)
                && squared_distance > tolerance * tolerance
            {
                self.colours.push(colour);
                index = free;
            }
            self.indices.insert(colour, index);
        }
    }

    /// The index of a colour that has been added.
    pub fn index_of(&self, colour: Rgb) -> u8 {
        self.indices[&colour]
    }

    /// The RGB bytes of all 256 entries.
    pub fn bytes(&self) -> Vec<u8> {
        let mut bytes = self.colours.concat();
        bytes.resize(3 * 256, 0);
        bytes
    }

    /// The squared distance to the nearest colour, and its index. The transparent entry 0 is skipped.
    fn nearest(&self, colour: Rgb) -> (usize, u8) {
        let squared_distance = |other: &Rgb| {
            let pairs = colour.iter().zip(other);
            pairs
                .map(|(one, other)| usize::from(one.abs_diff(*other)).pow(2))
                .sum()
        };
        let all = self
            .colours
            .iter()
            .map(squared_distance)
            .zip(0..=u8::MAX)
            .skip(1);
        all.min().unwrap_or((usize::MAX, TRANSPARENT))
    }
}
