//! The ChaCha8 block function: 16 pseudo-random 32-bit words from a seed, a stream number and a block counter.
//!
//! Tests check that the output equals that of the crate `rand_chacha`. That crate always computes four blocks, but most streams of
//! a short run need only one draw.
//!
//! A block is a 4×4 matrix, and each row is one [`Draw`](super::rng::Draw). The last two words of a row are its "size words": the
//! low and the high half of the 64 bits that decide a delay.

use std::array::from_fn;

/// "expand 32-byte k"
const CONSTANTS: [u32; 4] = [0x6170_7865, 0x3320_646e, 0x7962_2d32, 0x6b20_6574];

/// The number of seeds that [`size_words_across_seeds`] handles at once.
pub(super) const LANES: usize = 32;
/// The number of blocks that [`size_words_across_blocks`] handles at once.
pub(super) const BLOCKS: usize = 4;

/// Computes one block, transposed: the result is indexed by column, then by row.
///
/// This layout is faster: if the words of a row were adjacent, they would be loaded in pairs, which is slow just after they were
/// stored one by one.
pub(super) fn block(seed: u64, stream: u64, counter: u64) -> [[u32; 4]; 4] {
    let words = block_words(seed, stream, counter);
    from_fn(|column| from_fn(|row| words[4 * row + column]))
}

/// Computes the size words of one row for [`LANES`] consecutive seeds, as `[low, high][lane]`.
///
/// The compiler vectorises this loop, and omits the work that only the other words need.
#[inline(never)]
pub(super) fn size_words_across_seeds<const ROW: usize>(
    first_seed: u64,
    stream: u64,
    counter: u64,
) -> [[u32; LANES]; 2] {
    let [mut low, mut high] = [[0; LANES]; 2];
    for lane in 0..LANES {
        let words = block_words(first_seed.wrapping_add(lane as u64), stream, counter);
        (low[lane], high[lane]) = (words[4 * ROW + 2], words[4 * ROW + 3]);
    }
    [low, high]
}

/// Computes the size words of all rows of [`BLOCKS`] consecutive blocks, as `[row][low, high][block]`. Also vectorised.
#[inline(never)]
pub(super) fn size_words_across_blocks(
    seed: u64,
    stream: u64,
    first_counter: u32,
) -> [[[u32; BLOCKS]; 2]; 4] {
    let mut rows = [[[0; BLOCKS]; 2]; 4];
    for block in 0..BLOCKS {
        let words = block_words(seed, stream, (first_counter + block as u32).into());
        for (row, [low, high]) in rows.iter_mut().enumerate() {
            (low[block], high[block]) = (words[4 * row + 2], words[4 * row + 3]);
        }
    }
    rows
}

#[inline(always)]
fn block_words(seed: u64, stream: u64, counter: u64) -> [u32; 16] {
    // The standard layout: constants, a key of 8 words (the seed, then zeros), the counter and the stream.
    let mut initial = [0; 16];
    initial[..4].copy_from_slice(&CONSTANTS);
    [initial[4], initial[5]] = halves(seed);
    [initial[12], initial[13]] = halves(counter);
    [initial[14], initial[15]] = halves(stream);
    let mut state = initial;
    // The web build (feature `parts`) prefers the loop, which is smaller but slower.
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
    for (word, initial) in state.iter_mut().zip(initial) {
        *word = word.wrapping_add(initial);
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

/// Splits a value into its low and its high 32 bits.
fn halves(value: u64) -> [u32; 2] {
    [value as u32, (value >> 32) as u32]
}

// Unrolled by hand, because the web build unrolls no loops. This keeps the state in registers.
#[inline(always)]
fn quarter_round(state: &mut [u32; 16], a: usize, b: usize, c: usize, d: usize) {
    add_xor_rotate(state, a, b, d, 16);
    add_xor_rotate(state, c, d, b, 12);
    add_xor_rotate(state, a, b, d, 8);
    add_xor_rotate(state, c, d, b, 7);
}

#[inline(always)]
fn add_xor_rotate(state: &mut [u32; 16], sum: usize, addend: usize, target: usize, bits: u32) {
    state[sum] = state[sum].wrapping_add(state[addend]);
    state[target] = (state[target] ^ state[sum]).rotate_left(bits);
}

#[cfg(test)]
mod tests {
    use rand_chacha::ChaCha8Rng;
    use rand_core::{Rng, SeedableRng};

    use super::*;

    #[test]
    fn the_words_are_those_of_rand_chacha() {
        for (seed, stream, counter) in [
            (0, 0, 0),
            (7, 0xfd00_8001_0000_0003, 1),
            (u64::MAX >> 11, u64::MAX, 5),
            (1 << 40, 1 << 63, u64::from(u32::MAX)),
        ] {
            let mut key = [0; 32];
            key[..8].copy_from_slice(&u64::to_le_bytes(seed));
            let mut other = ChaCha8Rng::from_seed(key);
            other.set_stream(stream);
            other.set_word_pos(u128::from(counter) * 16);
            let expected: [u32; 16] = from_fn(|_| other.next_u32());
            let columns = block(seed, stream, counter);
            assert_eq!(from_fn(|i| columns[i % 4][i / 4]), expected);
        }
    }
}
