//! A fault lasts exactly until its own repair.

use std::collections::BTreeSet;

use replication::primitives::ids::{NodeId, Place};

use super::*;

const COPIES: [&str; 3] = ["L", "F1", "F2"];

/// The model of the test: the copies are numbers, and a link has its lower end first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    Down(u8),
    Cut(u8, u8),
}

/// The faults that the engine has in force at the end of a round.
fn in_force(playground: &Playground) -> BTreeSet<Fault> {
    let run = playground.run();
    let down = run.nodes().into_iter().filter(|node| !node.up);
    let mut faults = BTreeSet::from_iter(down.map(|node| Fault::Down(node.id.0)));
    for link in run.links().iter().filter(|link| link.cut) {
        if let (Place::Node(NodeId(from)), Place::Node(NodeId(to))) = (link.from, link.to) {
            faults.insert(Fault::Cut(from.min(to), from.max(to)));
        }
    }
    faults
}

/// Checks the round with these actions, the next round of traffic, and the replay of the payment.
fn assert_lasting(mode: &str, actions: &[String], expected: &BTreeSet<Fault>) {
    let link = format!("mode={mode}&do=!({})", actions.join(","));
    let traffic = linked(&format!("{link}&whatif=live")).expect(&link);
    let replay = linked(&link).expect(&link).with_replayable_actions();
    for playground in [traffic.next_round(), traffic, replay] {
        assert_eq!(&in_force(&playground), expected, "{link}: {playground:?}");
    }
}

#[test]
fn cutting_the_link_of_a_crashed_follower_repairs_nothing() {
    let actions = ["(crash:F1)", "(cut:L,from:F1)"].map(String::from);
    assert_lasting("sync", &actions, &[Fault::Down(1), Fault::Cut(0, 1)].into());
}

#[test]
fn a_fault_lasts_exactly_until_its_own_repair_in_any_order() {
    test_support::try_all(400, |case, random| {
        let (mut actions, mut expected) = (Vec::new(), BTreeSet::new());
        for step in 1..=random.between(1, 8) {
            let one = random.below(3) as u8;
            let other = (one + random.between(1, 2) as u8) % 3;
            let (down, cut) = (Fault::Down(one), Fault::Cut(one.min(other), one.max(other)));
            let [one, other] = [one, other].map(|copy| COPIES[usize::from(copy)]);
            let action = match random.below(9) {
                0 | 1 => {
                    expected.insert(down);
                    format!("crash:{one}")
                }
                2 | 3 => {
                    expected.insert(cut);
                    format!("cut:{one},from:{other}")
                }
                4 | 5 => {
                    expected.remove(&down);
                    format!("restart:{one}")
                }
                6 | 7 => {
                    expected.remove(&cut);
                    format!("heal:{one},from:{other}")
                }
                _ => {
                    expected.retain(|fault| matches!(fault, Fault::Down(_)));
                    "heal:all".to_owned()
                }
            };
            actions.push(format!("({action},during:write,wait_us:{step}000)"));
        }
        assert_lasting(
            ["async", "sync", "majority", "leaderless"][case as usize % 4],
            &actions,
            &expected,
        );
    });
}
