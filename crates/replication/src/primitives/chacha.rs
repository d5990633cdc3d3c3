//! ChaCha8, one block at a time: 16 random words that depend only on a seed, a stream and a number.
//!
//! It gives the same words as the crate `rand_chacha`, and tests compare the two. That crate always
//! computes four blocks, but most streams of a short run need only one draw.

use std::array::from_fn;

/// "expand 32-byte k"
const CONSTANTS: [u32; 4] = [0x6170_7865, 0x3320_646e, 0x7962_2d32, 0x6b20_6574];

/// For how many seeds [`ends_of_row`] computes.
pub(super) const LANES: usize = 32;
/// For how many blocks [`ends_of_blocks`] computes.
pub(super) const BLOCKS: usize = 4;

/// The block with this number, in this stream of this seed, as four columns.
///
/// A draw is a row. If its words were neighbours, they would be read in pairs, which is slow just after they were written.
pub(super) fn block(seed: u64, stream: u64, number: u64) -> [[u32; 4]; 4] {
    let words = words(seed, stream, number);
    from_fn(|column| from_fn(|row| words[4 * row + column]))
}

/// The last two words of a row, in the same block of this seed and of the next ones.
///
/// The compiler uses vector instructions for this loop, and leaves out what only the other words need.
#[inline(never)]
pub(super) fn ends_of_row<const ROW: usize>(
    first_seed: u64,
    stream: u64,
    number: u64,
) -> [[u32; LANES]; 2] {
    let [mut low, mut high] = [[0; LANES]; 2];
    for lane in 0..LANES {
        let words = words(first_seed.wrapping_add(lane as u64), stream, number);
        (low[lane], high[lane]) = (words[4 * ROW + 2], words[4 * ROW + 3]);
    }
    [low, high]
}

/// The last two words of each row, in this block and the next ones: by row, then by block. Vector instructions, too.
#[inline(never)]
pub(super) fn ends_of_blocks(seed: u64, stream: u64, first_number: u32) -> [[[u32; BLOCKS]; 2]; 4] {
    let mut rows = [[[0; BLOCKS]; 2]; 4];
    for block in 0..BLOCKS {
        let words = words(seed, stream, (first_number + block as u32).into());
        for (row, [low, high]) in rows.iter_mut().enumerate() {
            (low[block], high[block]) = (words[4 * row + 2], words[4 * row + 3]);
        }
    }
    rows
}

#[inline(always)]
fn words(seed: u64, stream: u64, number: u64) -> [u32; 16] {
    let mut start = [0; 16];
    start[..4].copy_from_slice(&CONSTANTS);
    [start[4], start[5]] = halves(seed);
    [start[12], start[13]] = halves(number);
    [start[14], start[15]] = halves(stream);
    let mut state = start;
    // The loop is smaller, and slower.
    if cfg!(feature = "parts") {
        for _ in 0..4 {
            double_round(&mut state);
        }
    } else {
        double_round(&mut state);
        double_round(&mut state);
        double_round(&mut state);
        double_round(&mut state);
    }
    for (word, start) in state.iter_mut().zip(start) {
        *word = word.wrapping_add(start);
    }
    state
}

/// One round for the columns and one for the diagonals.
#[inline(always)]
fn double_round(state: &mut [u32; 16]) {
    quarter_round(state, 0, 4, 8, 12);
    quarter_round(state, 1, 5, 9, 13);
    quarter_round(state, 2, 6, 10, 14);
    quarter_round(state, 3, 7, 11, 15);
    quarter_round(state, 0, 5, 10, 15);
    quarter_round(state, 1, 6, 11, 12);
    quarter_round(state, 2, 7, 8, 13);
    quarter_round(state, 3, 4, 9, 14);
}

fn halves(number: u64) -> [u32; 2] {
    [number as u32, (number >> 32) as u32]
}

// This has no loop, because the page's build unrolls none. So the state stays in registers.
#[inline(always)]
fn quarter_round(state: &mut [u32; 16], a: usize, b: usize, c: usize, d: usize) {
    add_and_mix(state, a, b, d, 16);
    add_and_mix(state, c, d, b, 12);
    add_and_mix(state, a, b, d, 8);
    add_and_mix(state, c, d, b, 7);
}

#[inline(always)]
fn add_and_mix(state: &mut [u32; 16], sum: usize, more: usize, mixed: usize, by: u32) {
    state[sum] = state[sum].wrapping_add(state[more]);
    state[mixed] = (state[mixed] ^ state[sum]).rotate_left(by);
}

#[cfg(test)]
mod tests {
    use rand_chacha::ChaCha8Rng;
    use rand_core::{Rng, SeedableRng};

    use super::*;

    #[test]
    fn the_words_are_those_of_rand_chacha() {
        for (seed, stream, number) in [
            (0, 0, 0),
            (7, 0xfd00_8001_0000_0003, 1),
            (u64::MAX >> 11, u64::MAX, 5),
            (1 << 40, 1 << 63, u64::from(u32::MAX)),
        ] {
            let mut key = [0; 32];
            key[..8].copy_from_slice(&u64::to_le_bytes(seed));
            let mut other = ChaCha8Rng::from_seed(key);
            other.set_stream(stream);
            other.set_word_pos(u128::from(number) * 16);
            let expected: [u32; 16] = from_fn(|_| other.next_u32());
            let columns = block(seed, stream, number);
            assert_eq!(from_fn(|i| columns[i % 4][i / 4]), expected);
        }
    }
}
