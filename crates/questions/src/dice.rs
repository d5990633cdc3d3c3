//! Random draws that never change: SplitMix64 (Steele, Lea and Flood, 2014). Libraries don't promise that of theirs.

/// How often [`Dice::until`] tries. The rarest facts take some thousand tries.
const TRIES_MAX: u32 = 1 << 20;

#[derive(Clone)]
pub struct Dice(u64);

impl Dice {
    /// Dice for one purpose. With another purpose, the same seed gives unrelated draws.
    pub fn new(seed: u64, purpose: &str) -> Dice {
        let mut dice = Dice(seed);
        for byte in purpose.bytes() {
            dice.0 = dice.draw() ^ u64::from(byte);
        }
        dice
    }

    pub fn draw(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    pub fn below(&mut self, count: usize) -> usize {
        (self.draw() % count as u64) as usize
    }

    /// Both ends are included.
    pub fn between(&mut self, least: usize, most: usize) -> usize {
        least + self.below(most - least + 1)
    }

    pub fn one_of<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }

    /// This many of them, in a random order.
    pub fn some_of<T: Clone>(&mut self, all: &[T], count: usize) -> Vec<T> {
        let mut left = all.to_vec();
        Vec::from_iter((0..count).map(|_| left.remove(self.below(left.len()))))
    }

    /// Draws again until something fits.
    pub fn until<T>(&mut self, mut attempt: impl FnMut(&mut Dice) -> Option<T>) -> T {
        let found = (0..TRIES_MAX).find_map(|_| attempt(self));
        found.expect("every key has facts that fit it, and they are not rare")
    }
}
