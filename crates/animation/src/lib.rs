//! Encodes frames as a small animated GIF, within a size budget.
//!
//! A frame holds only the rectangle that has changed, and is transparent where nothing has. For each frame, the caller asks
//! [`Animation::has_room_for`], if so paints it and calls [`Animation::add_frame`], and in any case calls [`Animation::add_delay`].

#![forbid(unsafe_code)]

mod palette;

use gif::{DisposalMethod, Encoder, EncodingError, Frame, Repeat};

use palette::{Palette, Rgb, TRANSPARENT};

/// The size that a GIF of up to [`BUDGET_PIXELS`] aims to stay below. A larger one gets proportionally more.
const BUDGET_BYTES: u64 = 900_000;
const BUDGET_PIXELS: u64 = 800 * 640;
/// The budget is split into equal *shares*. A required frame gets this many, because it has new text. Any other gets one.
const REQUIRED_SHARES: u64 = 8;
/// So many pixels are compared at once, because most have not changed.
const BLOCK_PIXELS: usize = 32;

/// How long a frame is shown, and whether it may be dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FrameTiming {
    /// For how long, in milliseconds.
    pub duration_ms: u32,
    /// Whether the frame has to be there. Others are left out if the file would become too large.
    pub is_required: bool,
}

/// A GIF that is being made.
pub struct Animation {
    palette: Palette,
    /// The frames so far, compressed.
    frames: Vec<Frame<'static>>,
    /// The RGBA pixels of the latest frame.
    canvas: Vec<[u8; 4]>,
    width: usize,
    /// The shares of the budget that belong to the frames so far.
    elapsed_shares: u64,
    total_shares: u64,
}

impl Animation {
    /// Starts an animation. `timings` are those of all frames to come, and only serve to divide the budget.
    pub fn new(timings: &[FrameTiming]) -> Animation {
        Animation {
            palette: Palette::new(),
            frames: Vec::new(),
            canvas: Vec::new(),
            width: 1,
            elapsed_shares: 0,
            total_shares: timings.iter().copied().map(shares).sum(),
        }
    }

    /// Whether the next frame is required, or the budget allows it. A busy animation gets fewer frames, and takes the same time.
    pub fn has_room_for(&self, timing: FrameTiming) -> bool {
        let budget = BUDGET_BYTES * BUDGET_PIXELS.max(self.canvas.len() as u64) / BUDGET_PIXELS;
        let spent: usize = self.frames.iter().map(|frame| frame.buffer.len()).sum();
        timing.is_required
            || spent as u64 <= budget * self.elapsed_shares / self.total_shares.max(1)
    }

    /// Adds a frame from RGBA bytes, in rows of `width` pixels. If nothing has changed, no frame is added.
    pub fn add_frame(&mut self, pixels: &[u8], width: usize) {
        let pixels = pixels.as_chunks::<4>().0;
        // Nothing that is painted is transparent, so each pixel of the first frame counts as changed.
        self.canvas.resize(pixels.len(), [0; 4]);
        let mut changed = Vec::new();
        let rows = pixels.chunks(width).zip(self.canvas.chunks_mut(width));
        for (y, (new_row, old_row)) in rows.enumerate().filter(|(_, (new, old))| new != old) {
            let blocks = new_row
                .chunks(BLOCK_PIXELS)
                .zip(old_row.chunks_mut(BLOCK_PIXELS));
            for (block, (new, old)) in blocks.enumerate().filter(|(_, (new, old))| new != old) {
                add_changes(block * BLOCK_PIXELS, y, new, old, &mut changed);
                old.copy_from_slice(new);
            }
        }
        self.width = width;
        let (Some(&Span { y: top, .. }), Some(&Span { y: bottom, .. })) =
            (changed.first(), changed.last())
        else {
            return;
        };
        let (left, right) = changed.iter().fold((width, 0), |(left, right), span| {
            (left.min(span.x), right.max(span.x + span.length))
        });
        let (frame_width, frame_height) = (right - left, bottom + 1 - top);
        self.palette
            .add_colours(changed.iter().map(|span| (span.colour, span.length as u32)));
        let mut indices = vec![TRANSPARENT; frame_width * frame_height];
        for span in &changed {
            let start = (span.y - top) * frame_width + span.x - left;
            indices[start..][..span.length].fill(self.palette.index_of(span.colour));
        }
        let mut frame = Frame {
            left: left as u16,
            top: top as u16,
            width: frame_width as u16,
            height: frame_height as u16,
            dispose: DisposalMethod::Keep,
            transparent: (!self.frames.is_empty()).then_some(TRANSPARENT),
            buffer: indices.into(),
            ..Frame::default()
        };
        frame.make_lzw_pre_encoded();
        self.frames.push(frame);
    }

    /// Adds a frame's duration to the latest frame, also if the frame itself was dropped.
    pub fn add_delay(&mut self, timing: FrameTiming) {
        self.elapsed_shares += shares(timing);
        if let Some(last) = self.frames.last_mut() {
            let hundredths = u16::try_from(timing.duration_ms / 10).unwrap_or(u16::MAX);
            last.delay = last.delay.saturating_add(hundredths);
        }
    }

    /// Returns the bytes of the GIF file.
    ///
    /// # Errors
    /// If the frames do not fit the format.
    pub fn finish(self) -> Result<Vec<u8>, EncodingError> {
        let height = self.canvas.len() / self.width;
        let mut encoder = Encoder::new(
            Vec::new(),
            self.width as u16,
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

/// Neighbouring pixels of a row that have changed to the same colour.
struct Span {
    x: usize,
    y: usize,
    length: usize,
    colour: Rgb,
}

/// Adds the pixels that have changed in a part of row `y`, which begins at `left`.
fn add_changes(left: usize, y: usize, new: &[[u8; 4]], old: &[[u8; 4]], spans: &mut Vec<Span>) {
    let pixels = (left..).zip(new.iter().zip(old));
    for (x, (&[red, green, blue, _], _)) in pixels.filter(|(_, (new, old))| new != old) {
        let colour = [red, green, blue];
        match spans.last_mut() {
            Some(last) if (last.x + last.length, last.y, last.colour) == (x, y, colour) => {
                last.length += 1;
            }
            _ => spans.push(Span {
                x,
                y,
                length: 1,
                colour,
            }),
        }
    }
}

fn shares(timing: FrameTiming) -> u64 {
    if timing.is_required {
        REQUIRED_SHARES
    } else {
        1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOTION: FrameTiming = FrameTiming {
        duration_ms: 80,
        is_required: false,
    };

    /// A GIF of white frames that `change` has drawn on.
    fn gif_of(count: usize, side: usize, change: impl Fn(usize, &mut [u8])) -> Vec<u8> {
        let mut animation = Animation::new(&vec![MOTION; count]);
        for number in 0..count {
            if animation.has_room_for(MOTION) {
                let mut pixels = vec![255; 4 * side * side];
                change(number, &mut pixels);
                animation.add_frame(&pixels, side);
            }
            animation.add_delay(MOTION);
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
        let of = |frame: &Frame| {
            (
                frame.left,
                frame.top,
                frame.width,
                frame.height,
                frame.delay,
            )
        };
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
        assert_eq!(frames.iter().map(|frame| frame.delay).sum::<u16>(), 200 * 8);
    }
}
