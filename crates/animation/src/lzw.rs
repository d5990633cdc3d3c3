//! The LZW compression of a GIF frame, with a shortcut for runs of transparent pixels.
//!
//! Most pixels of a frame are transparent. The encoder of the crate `gif` looks up each in its dictionary, which takes a large part
//! of an animation's time. This one gives the same bytes, and finds the longest known run in one step.

use foldhash::{HashMap, HashMapExt};

use crate::palette::TRANSPARENT;

/// The format allows codes of at most 12 bits.
const CODE_BITS_MAX: u32 = 12;
/// The encoder of `gif` leaves this extension of each code out of its dictionary, counting from 1. The size of each frame decides
/// which later ones fit the budget, so doing the same gives an animation the same frames.
const OMITTED_EXTENSION: u16 = 17;

/// Compresses palette indices, of which there must be at least one. The first byte is the number of bits of an index.
pub fn compress(indices: &[u8]) -> Vec<u8> {
    let highest = indices.iter().fold(0, |highest, index| highest.max(*index));
    let index_bits = (u8::BITS - highest.leading_zeros()).max(2);
    // The codes below these two stand for single indices.
    let (clear, end) = (1 << index_bits, (1 << index_bits) + 1);
    let mut output = Output {
        bytes: vec![index_bits as u8],
        pending: 0,
        pending_bits: 0,
    };
    // By a code and the index that follows it, the code of both together.
    let mut dictionary: HashMap<(u32, u8), u32> = HashMap::with_capacity(1 << CODE_BITS_MAX);
    let mut extension_counts = vec![0_u16; 1 << CODE_BITS_MAX];
    // The codes of 1, 2, 3 and more transparent pixels.
    let mut runs = vec![u32::from(TRANSPARENT)];
    let (mut rest, mut next_code) = (indices, end + 1);
    output.write(clear, next_code);
    while let Some(&first) = rest.first() {
        let run = transparent_count(&rest[..rest.len().min(runs.len())]);
        let mut code = run.checked_sub(1).map_or(first.into(), |last| runs[last]);
        rest = &rest[run.max(1)..];
        while let Some(longer) = rest.first().and_then(|next| dictionary.get(&(code, *next))) {
            (code, rest) = (*longer, &rest[1..]);
        }
        output.write(code, next_code);
        extension_counts[code as usize] += 1;
        if let Some(&next) = rest.first()
            && extension_counts[code as usize] != OMITTED_EXTENSION
        {
            dictionary.insert((code, next), next_code);
            if next == TRANSPARENT && runs.last() == Some(&code) {
                runs.push(next_code);
            }
        }
        next_code += 1;
        if next_code > 1 << CODE_BITS_MAX && !rest.is_empty() {
            output.write(clear, next_code);
            dictionary.clear();
            extension_counts.fill(0);
            runs.truncate(1);
            next_code = end + 1;
        }
    }
    output.write(end, next_code);
    output.finish()
}

/// How many of the first indices are transparent.
fn transparent_count(indices: &[u8]) -> usize {
    const BLOCK: usize = 16;
    let blocks = indices.as_chunks::<BLOCK>().0.iter();
    let whole = BLOCK
        * blocks
            .take_while(|block| **block == [TRANSPARENT; BLOCK])
            .count();
    whole
        + indices[whole..]
            .iter()
            .take_while(|index| **index == TRANSPARENT)
            .count()
}

/// Packs codes into bytes, the lowest bit first.
struct Output {
    bytes: Vec<u8>,
    pending: u32,
    pending_bits: u32,
}

impl Output {
    /// Writes a code with as many bits as the highest one below `next_code` needs.
    fn write(&mut self, code: u32, next_code: u32) {
        self.pending |= code << self.pending_bits;
        self.pending_bits += ((next_code - 1).ilog2() + 1).min(CODE_BITS_MAX);
        while self.pending_bits >= u8::BITS {
            self.bytes.push(self.pending as u8);
            self.pending >>= u8::BITS;
            self.pending_bits -= u8::BITS;
        }
    }

    fn finish(mut self) -> Vec<u8> {
        if self.pending_bits > 0 {
            self.bytes.push(self.pending as u8);
        }
        self.bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_gives_the_bytes_of_the_usual_encoder() {
        let mut state = 1_u32;
        let mut below = |limit: u32| {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            (state >> 12) % limit
        };
        // The short ones end at each change of the code size, and the long ones fill the dictionary.
        for length in (1..300).chain([9_000, 30_000]) {
            for (colours, one_in) in [(1, 1), (4, 1), (256, 1), (5, 9), (256, 200)] {
                let index = |_| {
                    if below(one_in) == 0 {
                        below(colours) as u8
                    } else {
                        TRANSPARENT
                    }
                };
                let indices = Vec::from_iter((0..length).map(index));
                let mut frame = gif::Frame {
                    buffer: indices.as_slice().into(),
                    ..gif::Frame::default()
                };
                frame.make_lzw_pre_encoded();
                assert!(
                    compress(&indices) == *frame.buffer,
                    "{length}, {colours}, {one_in}"
                );
            }
        }
    }
}
