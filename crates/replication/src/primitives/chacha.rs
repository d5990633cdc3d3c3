//! ChaCha8, one block at a time: 16 random words that depend only on a seed, a stream and a number.
//!
//! It gives the same words as the crate `rand_chacha`, and tests compare the two. That crate always
//! computes four blocks, but most streams of a short run need only one draw.

/// A row of the state. The rounds work on whole rows, so that a processor can use vector
/// instructions.
type Row = [u32; 4];

/// "expand 32-byte k"
const CONSTANTS: Row = [0x6170_7865, 0x3320_646e, 0x7962_2d32, 0x6b20_6574];
/// Each double round has one round for the columns and one for the diagonals.
const DOUBLE_ROUNDS: usize = 4;

/// The block with this number, in this stream of this seed.
pub(super) fn block(seed: u64, stream: u64, number: u64) -> [u32; 16] {
    let words = |one: u64, other: u64| {
        [
            one as u32,
            (one >> 32) as u32,
            other as u32,
            (other >> 32) as u32,
        ]
    };
    let start = [CONSTANTS, words(seed, 0), [0; 4], words(number, stream)];
    let [mut a, mut b, mut c, mut d] = start;
    for _ in 0..DOUBLE_ROUNDS {
        quarter_rounds(&mut a, &mut b, &mut c, &mut d);
        (b, c, d) = (turned::<1>(b), turned::<2>(c), turned::<3>(d));
        quarter_rounds(&mut a, &mut b, &mut c, &mut d);
        (b, c, d) = (turned::<3>(b), turned::<2>(c), turned::<1>(d));
    }
    let mut block = [0; 16];
    for (row, (end, start)) in [a, b, c, d].into_iter().zip(start).enumerate() {
        for place in 0..4 {
            block[4 * row + place] = end[place].wrapping_add(start[place]);
        }
    }
    block
}

#[inline(always)]
fn quarter_rounds(a: &mut Row, b: &mut Row, c: &mut Row, d: &mut Row) {
    add_and_mix::<16>(a, b, d);
    add_and_mix::<12>(c, d, b);
    add_and_mix::<8>(a, b, d);
    add_and_mix::<7>(c, d, b);
}

#[inline(always)]
fn add_and_mix<const BY: u32>(sum: &mut Row, more: &Row, mixed: &mut Row) {
    for place in 0..4 {
        sum[place] = sum[place].wrapping_add(more[place]);
        mixed[place] = (mixed[place] ^ sum[place]).rotate_left(BY);
    }
}

#[inline(always)]
fn turned<const BY: usize>(row: Row) -> Row {
    [
        row[BY],
        row[(BY + 1) % 4],
        row[(BY + 2) % 4],
        row[(BY + 3) % 4],
    ]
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
            let expected: [u32; 16] = std::array::from_fn(|_| other.next_u32());
            assert_eq!(block(seed, stream, number), expected);
        }
    }
}
