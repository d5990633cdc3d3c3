//! Nothing on a stage overlaps anything else or is cut off, for every kind of system and every size.

use crate::common::Watched;
use crate::common::matrix::systems;
use crate::common::reading::{behind_nodes, faults};
use scene::stage;

/// The stages of a desk, a laptop and two phones.
const SIZES: [(f64, f64); 4] = [
    (816.0, 480.0),
    (640.0, 420.0),
    (390.0, 371.0),
    (360.0, 350.0),
];

/// At the first moment, there are a cut, a slow link, a pause and lag. The second is after a crash, so there may be
/// new leaders.
const MOMENTS_MS: [u64; 2] = [1600, 2900];

/// One wire in this many may run behind a node that it does not belong to.
const HIDDEN_ONE_IN: usize = 10;

/// The same from this many nodes on. On a small stage they stand in two lines, and wires have to pass the first one.
const CROWD: usize = 10;
const HIDDEN_IN_A_CROWD_ONE_IN: usize = 5;

fn nothing_lies_on_anything_else(nodes: usize) {
    let mut found: Vec<String> = Vec::new();
    let (mut hidden, mut wires) = (0, 0);
    // For each number of nodes, this tries the largest number of clients and one other.
    let mut counts = vec![(nodes - 1) % 6 + 1, 6];
    counts.dedup();
    for clients in counts {
        for system in systems(nodes, clients) {
            let mut watched = Watched::new(&system.json);
            for ms in MOMENTS_MS {
                watched.seek_ms(ms);
                let run = watched.run();
                for (width, height) in SIZES {
                    let focus = run.violations().last();
                    let stage = stage(run, &watched.index, width, height, focus);
                    let at = format!("{} at {ms} ms on {width}x{height}", system.name);
                    let faults = faults(&stage).into_iter();
                    found.extend(faults.map(|what| format!("{at}: {what}")));
                    // After a failover, everything has the same position, but there are other wires.
                    if ms == MOMENTS_MS[0] {
                        let (its_hidden, all) = behind_nodes(&stage);
                        (hidden, wires) = (hidden + its_hidden, wires + all);
                    }
                }
            }
        }
    }
    found.truncate(20);
    assert!(found.is_empty(), "{}", found.join("\n"));
    let one_in = if nodes < CROWD {
        HIDDEN_ONE_IN
    } else {
        HIDDEN_IN_A_CROWD_ONE_IN
    };
    assert!(
        one_in * hidden <= wires,
        "{hidden} of {wires} wires run behind a node"
    );
}

macro_rules! counts {
    ($($name:ident: $nodes:literal),*) => {
        $(#[test]
        fn $name() {
            nothing_lies_on_anything_else($nodes);
        })*
    };
}

counts! {
    one: 1, two: 2, three: 3, four: 4, five: 5, six: 6, seven: 7, eight: 8, nine: 9, ten: 10, eleven: 11, twelve: 12
}
