//! Tries scenario files with all kinds of mistakes.

mod held;

use test_support::try_all;

const SHIPPED: [&str; 3] = [
    include_str!("../../../../../scenarios/double-transfer.json"),
    include_str!("../../../../../scenarios/hinted-handoff.json"),
    include_str!("../../../../../scenarios/the-clock-decides.json"),
];

#[test]
fn whatever_a_file_has_it_is_read_or_refused() {
    try_all(6_000, |case, random| {
        let mut bytes = SHIPPED[case as usize % SHIPPED.len()].as_bytes().to_vec();
        for _ in 0..random.between(0, 4) {
            let place = random.below(bytes.len() as u32) as usize;
            let other = random.below(bytes.len() as u32) as usize;
            let signs = b"{}[]:,\"'/*#\\\n 0123456789-.eEtrue\xff\x00";
            match random.below(4) {
                0 => drop(bytes.remove(place)),
                1 => bytes[place] = signs[random.below(signs.len() as u32) as usize],
                2 => bytes.swap(place, other),
                _ => bytes[place] = bytes[other],
            }
        }
        held::scenario(&bytes);
    });
}
