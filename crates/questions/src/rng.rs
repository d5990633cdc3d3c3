//! The random number generator: SplitMix64 (Steele, Lea and Flood, 2014). Its output must never change, which no library promises.

/// The most attempts of [`Rng::retry`]. The questions that are hardest to generate take a few thousand.
const ATTEMPTS_MAX: u32 = 1 << 20;

#[derive(Clone)]
pub struct Rng(u64);

impl Rng {
    /// A generator for one purpose. With another purpose, the same seed gives unrelated draws.
    pub fn new(seed: u64, purpose: &str) -> Rng {
        let mut rng = Rng(seed);
        for byte in purpose.bytes() {
            rng.0 = rng.next_u64() ^ u64::from(byte);
        }
        rng
    }

    pub fn next_u64(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    pub fn below(&mut self, count: usize) -> usize {
        (self.next_u64() % count as u64) as usize
    }

    /// A number in `min..=max`.
    pub fn between(&mut self, min: usize, max: usize) -> usize {
        min + self.below(max - min + 1)
    }

    pub fn choose<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    /// Draws `count` items without replacement, in a random order.
    pub fn sample<T: Clone>(&mut self, items: &[T], count: usize) -> Vec<T> {
        let mut remaining = items.to_vec();
        Vec::from_iter((0..count).map(|_| remaining.remove(self.below(remaining.len()))))
    }

    /// Rejection sampling: repeats `attempt` until it returns a value.
    pub fn retry<T>(&mut self, mut attempt: impl FnMut(&mut Rng) -> Option<T>) -> T {
        let found = (0..ATTEMPTS_MAX).find_map(|_| attempt(self));
        found.expect("every key has facts that fit it, and they are not rare")
    }
}
