//! Siblings: the concurrent versions of one key, and how new versions are merged into them.
//!
//! One version *covers* another if it is the same or supersedes it. A dotted version has a *dot*, which is its coordinator and
//! a counter, and the vector of dots that its writer had seen. A [`Held`] is a value with its version.

use smallvec::SmallVec;

use crate::primitives::ids::{Held, Version, covers};

/// Versions of one key, none of which covers another. With timestamps there is at most one.
pub(super) type Siblings = SmallVec<Held, 1>;

/// A copy of these versions. Nearly always there is one, and a known length is quicker to copy.
#[inline]
pub(super) fn copied(versions: &[Held]) -> Siblings {
    match *versions {
        [only] => Siblings::from([only]),
        _ => Siblings::from(versions),
    }
}

/// Adds a version and drops those that it covers, unless a held version covers it. Returns whether it was added.
///
/// Siblings are in the order of their dots, so that replicas with the same siblings list them alike.
#[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
pub(super) fn merge_version(held: &mut Siblings, incoming: Held) -> bool {
    match held.as_mut_slice() {
        [] => *held = Siblings::from([incoming]),
        all if has(all, &incoming) => return false,
        [only] if covers(incoming.version, only.version) => *only = incoming,
        _ => add_sibling(held, incoming),
    }
    true
}

fn add_sibling(held: &mut Siblings, incoming: Held) {
    held.retain(|other| !covers(incoming.version, other.version));
    let index = held
        .iter()
        .take_while(|other| rank(other) < rank(&incoming))
        .count();
    held.insert(index, incoming);
}

/// Whether one of these equals or covers a version.
pub(super) fn has(held: &[Held], wanted: &Held) -> bool {
    held.iter()
        .any(|known| covers(known.version, wanted.version))
}

/// Whether each wanted version equals a held one, or is covered by one.
pub(super) fn has_all(held: &[Held], wanted: &[Held]) -> bool {
    wanted.iter().all(|version| has(held, version))
}

/// Whether the versions are in the order of their dots, and each is concurrent with the next. Timestamps never are.
pub(super) fn are_siblings(held: &[Held]) -> bool {
    held.is_sorted_by(|previous, next| {
        rank(previous) < rank(next)
            && !covers(previous.version, next.version)
            && !covers(next.version, previous.version)
    })
}

/// The sort key of a version among its siblings.
pub(super) fn rank(held: &Held) -> (u8, u16) {
    match held.version {
        Some(Version::Dotted { dot, .. }) => (dot.node.0, dot.counter),
        _ => (0, 0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::primitives::ids::{Dot, NodeId, Value, Vector, WriteId};

    /// A write with the dot `(node, counter)`, whose writer had seen the dots in `seen`.
    fn dotted(node: u8, counter: u16, seen: &[(u8, u16)]) -> Held {
        let mut vector = Vector::default();
        for (node, counter) in seen {
            vector.cover(Dot {
                node: NodeId(*node),
                counter: *counter,
            });
        }
        let dot = Dot {
            node: NodeId(node),
            counter,
        };
        Held {
            version: Some(Version::Dotted { dot, seen: vector }),
            value: Value::Number(i64::from(counter)),
            write: Some(WriteId(u32::from(node) * 100 + u32::from(counter))),
        }
    }

    fn merged(arrivals: &[Held]) -> Siblings {
        let mut held = Siblings::new();
        for one in arrivals {
            merge_version(&mut held, *one);
        }
        held
    }

    #[test]
    fn two_that_have_not_seen_each_other_both_stay_and_one_that_saw_both_replaces_them() {
        let (one, other) = (dotted(0, 1, &[]), dotted(1, 1, &[]));
        assert_eq!(merged(&[other, one]).as_slice(), [one, other]);
        let both = dotted(0, 2, &[(0, 1), (1, 1)]);
        assert_eq!(merged(&[one, other, both]).as_slice(), [both]);
        assert_eq!(merged(&[both, one, other]).as_slice(), [both]);
    }

    #[test]
    fn one_coordinator_s_second_write_does_not_hide_its_first_from_who_never_saw_it() {
        // The dot keeps them apart. With a plain version vector, the second one would replace the first.
        let (one, other) = (dotted(0, 1, &[]), dotted(0, 2, &[]));
        assert_eq!(merged(&[one, other]).as_slice(), [one, other]);
    }

    #[test]
    fn the_order_in_which_versions_come_does_not_matter() {
        // A linear congruential generator.
        let mut state = 1_u32;
        let mut random_below = |limit: u32| {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            (state >> 16) % limit
        };
        for _ in 0..500 {
            // A random history: each write has seen some of those before it, and what those had seen.
            let mut history: Vec<Held> = Vec::new();
            let mut counters = [0_u16; 3];
            for _ in 0..6 {
                let mut seen = Vector::default();
                for one in &history {
                    let Some(Version::Dotted {
                        dot,
                        seen: its_seen,
                    }) = one.version
                    else {
                        continue;
                    };
                    // A vector can only cover a dot together with all earlier dots of its node.
                    let has_seen_earlier_dots = (1..=dot.counter).all(|counter| {
                        seen.covers(Dot { counter, ..dot }) || counter == dot.counter
                    });
                    if has_seen_earlier_dots && random_below(2) == 0 {
                        seen.join(&its_seen);
                        seen.cover(dot);
                    }
                }
                let node = random_below(3) as u8;
                counters[usize::from(node)] += 1;
                let dot = Dot {
                    node: NodeId(node),
                    counter: counters[usize::from(node)],
                };
                history.push(Held {
                    version: Some(Version::Dotted { dot, seen }),
                    ..Held::default()
                });
            }
            let in_order = merged(&history);
            let mut shuffled = history.clone();
            for at in (1..shuffled.len()).rev() {
                shuffled.swap(at, random_below(at as u32 + 1) as usize);
            }
            assert_eq!(merged(&shuffled), in_order);
            // Only the writes that no other write had seen are kept.
            let survivors = history.iter().filter(|one| {
                !history
                    .iter()
                    .any(|other| other != *one && has(&[*other], one))
            });
            assert_eq!(in_order.len(), survivors.count());
        }
    }
}
