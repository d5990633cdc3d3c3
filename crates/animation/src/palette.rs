//! The one palette of a GIF. It grows with the frames, so no frame has to be painted twice.
//!
//! A drawing has a few flat colours, which the palette gets exactly. All others are the soft edges between them.

use std::cmp::Reverse;
use std::collections::HashMap;

/// Red, green and blue.
pub type Rgb = [u8; 3];

/// The place that stands for a pixel that stays as it is.
pub const SAME: u8 = 0;
/// A colour is flat if this many pixels of a frame have it.
const FLAT: u32 = 64;
/// Edges get no more places than this, so that later frames find room for their flat colours.
const EDGES_MAX: usize = 192;

pub struct Palette {
    colours: Vec<Rgb>,
    /// The place of each colour that was seen, or of the nearest one.
    places: HashMap<Rgb, u8>,
}

impl Palette {
    pub fn new() -> Palette {
        Palette {
            colours: vec![Rgb::default()],
            places: HashMap::new(),
        }
    }

    /// Gives places to the colours of some pixels.
    pub fn learn(&mut self, pixels: impl Iterator<Item = Rgb>) {
        let mut counts: HashMap<Rgb, u32> = HashMap::new();
        pixels.for_each(|colour| *counts.entry(colour).or_default() += 1);
        let mut counts = Vec::from_iter(counts);
        counts.retain(|(colour, count)| *count >= FLAT || !self.places.contains_key(colour));
        counts.sort_unstable_by_key(|(colour, count)| (Reverse(*count), *colour));
        for (colour, count) in counts {
            let (distance, mut place) = self.nearest(colour);
            // The fuller the palette is, the more a new colour has to differ.
            let used = self.colours.len();
            let enough = match (count >= FLAT, used < EDGES_MAX) {
                (true, true) => 0,
                (true, false) => 6,
                (false, true) => 12 + used / 8,
                (false, false) => 48,
            };
            if let Ok(free) = u8::try_from(used)
                && distance > enough * enough
            {
                self.colours.push(colour);
                place = free;
            }
            self.places.insert(colour, place);
        }
    }

    /// The place of a colour that it has learnt.
    pub fn place(&self, colour: Rgb) -> u8 {
        self.places[&colour]
    }

    /// All 256 places.
    pub fn bytes(&self) -> Vec<u8> {
        let mut bytes = self.colours.concat();
        bytes.resize(3 * 256, 0);
        bytes
    }

    /// The square of the distance to the nearest colour, and its place.
    fn nearest(&self, colour: Rgb) -> (usize, u8) {
        let distance = |other: &Rgb| {
            let pairs = colour.iter().zip(other);
            pairs
                .map(|(one, other)| usize::from(one.abs_diff(*other)).pow(2))
                .sum()
        };
        let all = self.colours.iter().map(distance).zip(0..=u8::MAX).skip(1);
        all.min().unwrap_or((usize::MAX, SAME))
    }
}
