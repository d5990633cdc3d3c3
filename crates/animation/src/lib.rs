//! Puts frames together as a small GIF. A frame has only the rectangle that has changed, and is transparent where nothing has.

#![forbid(unsafe_code)]

mod palette;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};

use palette::{Palette, SAME};

/// The size that a GIF aims to stay below, in bytes, if it has at most this many pixels. A larger one gets more.
const BUDGET: (u64, u64) = (900_000, 800 * 640);
/// A frame that is needed gets this many shares of the budget, because it has new words. Any other gets one.
const NEEDED_SHARES: u64 = 8;

/// When a frame of a GIF is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FrameTiming {
    /// For how long, in milliseconds.
    pub ms: u32,
    /// Whether the frame has to be there. Others are left out if the file would become too large.
    pub is_needed: bool,
}

/// A GIF that is being made.
pub struct Animation {
    palette: Palette,
    /// The frames so far, compressed.
    frames: Vec<Frame<'static>>,
    /// The pixels of the last frame, and how many are in a row.
    shown: (Vec<[u8; 4]>, usize),
    /// The shares of the budget: those of the frames so far, and those of all.
    shares: (u64, u64),
}

impl Animation {
    /// An empty one. Only [`has_room_for`](Animation::has_room_for) needs the timings of the frames to come.
    pub fn new(timings: &[FrameTiming]) -> Animation {
        Animation {
            palette: Palette::new(),
            frames: Vec::new(),
            shown: (Vec::new(), 1),
            shares: (0, timings.iter().copied().map(shares).sum()),
        }
    }

    /// Whether the next frame is to be painted. A busy run gets fewer frames, and takes the same time.
    pub fn has_room_for(&self, timing: FrameTiming) -> bool {
        let budget = BUDGET.0 * BUDGET.1.max(self.shown.0.len() as u64) / BUDGET.1;
        let spent: usize = self.frames.iter().map(|frame| frame.buffer.len()).sum();
        timing.is_needed || spent as u64 <= budget * self.shares.0 / self.shares.1.max(1)
    }

    /// Shows these pixels next: red, green, blue and alpha of each, in rows of `width` pixels.
    pub fn show(&mut self, pixels: &[u8], width: usize) {
        let new = pixels.as_chunks::<4>().0;
        // Nothing that is painted is transparent, so each pixel of the first frame is new.
        self.shown.0.resize(new.len(), [0; 4]);
        let rows = new
            .chunks(width)
            .zip(self.shown.0.chunks(width))
            .enumerate();
        let mut changed = Vec::new();
        for (y, (new, old)) in rows.filter(|(_, (new, old))| new != old) {
            let pairs = new.iter().zip(old).enumerate();
            let pairs = pairs.filter(|(_, (new, old))| new != old);
            changed
                .extend(pairs.map(|(x, ([red, green, blue, _], _))| (x, y, [*red, *green, *blue])));
        }
        self.shown.0.copy_from_slice(new);
        self.shown.1 = width;
        let (Some((_, top, _)), Some((_, bottom, _))) = (changed.first(), changed.last()) else {
            return;
        };
        let (left, right) = changed.iter().fold((width, 0), |(left, right), (x, ..)| {
            (left.min(*x), right.max(*x))
        });
        let (wide, high) = (right + 1 - left, bottom + 1 - top);
        self.palette
            .learn(changed.iter().map(|(.., colour)| *colour));
        let mut places = vec![SAME; wide * high];
        for (x, y, colour) in &changed {
            places[(y - top) * wide + x - left] = self.palette.place(*colour);
        }
        let mut frame = Frame {
            left: left as u16,
            top: *top as u16,
            width: wide as u16,
            height: high as u16,
            dispose: DisposalMethod::Keep,
            transparent: (!self.frames.is_empty()).then_some(SAME),
            buffer: places.into(),
            ..Frame::default()
        };
        frame.make_lzw_pre_encoded();
        self.frames.push(frame);
    }

    /// Lets the time of a frame pass, whether it was shown or not.
    pub fn wait(&mut self, timing: FrameTiming) {
        self.shares.0 += shares(timing);
        if let Some(last) = self.frames.last_mut() {
            let hundredths = u16::try_from(timing.ms / 10).unwrap_or(u16::MAX);
            last.delay = last.delay.saturating_add(hundredths);
        }
    }

    /// The file.
    ///
    /// # Errors
    /// If the frames do not fit the format.
    pub fn finish(self) -> Result<Vec<u8>, EncodingError> {
        let (pixels, width) = &self.shown;
        let height = pixels.len() / width;
        let mut encoder = Encoder::new(
            Vec::new(),
            *width as u16,
            height as u16,
            &self.palette.bytes(),
        )?;
        encoder.set_repeat(Repeat::Infinite)?;
        for frame in &self.frames {
            encoder.write_lzw_pre_encoded_frame(frame)?;
        }
        encoder.into_inner()
    }
}

fn shares(timing: FrameTiming) -> u64 {
    if timing.is_needed { NEEDED_SHARES } else { 1 }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOTION: FrameTiming = FrameTiming {
        ms: 80,
        is_needed: false,
    };

    /// A GIF of white frames that `change` has drawn on.
    fn gif_of(count: usize, side: usize, change: impl Fn(usize, &mut [u8])) -> Vec<u8> {
        let mut animation = Animation::new(&vec![MOTION; count]);
        for number in 0..count {
            if animation.has_room_for(MOTION) {
                let mut pixels = vec![255; 4 * side * side];
                change(number, &mut pixels);
                animation.show(&pixels, side);
            }
            animation.wait(MOTION);
        }
        animation.finish().unwrap()
    }

    fn frames(gif: &[u8]) -> Vec<Frame<'static>> {
        let decoder = gif::Decoder::new(gif).unwrap();
        decoder.into_iter().map(Result::unwrap).collect()
    }

    #[test]
    fn a_frame_has_only_what_has_changed() {
        let gif = gif_of(3, 10, |number, bytes| bytes[4 * 32] = [255, 0, 0][number]);
        let of = |it: &Frame| (it.left, it.top, it.width, it.height, it.delay);
        let all: Vec<_> = frames(&gif).iter().map(of).collect();
        assert_eq!(all, [(0, 0, 10, 10, 8), (2, 3, 1, 1, 16)]);
    }

    #[test]
    fn a_busy_picture_keeps_to_the_budget_and_takes_the_same_time() {
        let gif = gif_of(200, 100, |number, bytes| {
            let mut state = number as u32;
            for byte in bytes {
                state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                *byte = (state >> 24) as u8 | 0x3f;
            }
        });
        let frames = frames(&gif);
        assert!(gif.len() < 1_000_000 && frames.len() < 200);
        assert_eq!(frames.iter().map(|it| it.delay).sum::<u16>(), 200 * 8);
    }
}
