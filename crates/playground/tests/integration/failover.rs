//! Tests that one copy takes over both partitions of live traffic.

use playground::live::Requests;
use replication::primitives::ids::{NodeId, Position};
use trials::sweep;

use super::live::live;
use super::*;

#[derive(Clone, Copy)]
struct Promotion {
    leader: NodeId,
    at: SimTime,
    /// The end of the leader's log.
    last: Position,
}

/// The last promotion in each partition.
fn last_promotions(run: &dyn Run) -> [Promotion; 2] {
    let mut promotions = [None; 2];
    for record in run.records() {
        if let Kind::Promoted {
            node,
            partition,
            last,
            ..
        } = record.kind
        {
            promotions[usize::from(partition.0)] = Some(Promotion {
                leader: node,
                at: record.at,
                last,
            });
        }
    }
    promotions.map(Option::unwrap)
}

#[test]
fn one_copy_takes_over_both_partitions_with_all_that_any_follower_has() {
    let modes = ["async", "semi-sync", "sync", "majority"];
    let faults = ["leader-crashes", "network-splits"];
    let cases = modes.into_iter().flat_map(|mode| {
        faults.into_iter().flat_map(move |fault| {
            (3..=12).flat_map(move |n| (0..4).map(move |seed| (mode, fault, n, 4 * n + seed)))
        })
    });
    for (mode, fault, n, seed) in sweep(cases) {
        let parameters = format!("mode={mode}&fault={fault}&n={n}&seed={seed}");
        let run = live(&format!("v=4&{parameters}")).run();
        let [first, second] = last_promotions(run.as_ref());
        let promoted = run.records().iter().filter_map(|record| match record.kind {
            Kind::Promoted { node, .. } => Some(node),
            _ => None,
        });
        let expected = [NodeId(0), NodeId(0), first.leader, first.leader];
        assert_eq!(Vec::from_iter(promoted), expected, "{parameters}");
        assert!(second.at.0 - first.at.0 < 200_000, "{parameters}");
        let separate = last_promotions(
            live(&format!(
                "{parameters}&with=(/protocol/shares_leader:false)"
            ))
            .run()
            .as_ref(),
        );
        // Under Raft's rule, the winner need not have what only a minority has.
        if mode == "majority" {
            assert_eq!(Requests::of(run.as_ref()).losses, [], "{parameters}");
        } else {
            assert!(
                first.last >= separate[0].last && second.last >= separate[1].last,
                "{parameters}"
            );
        }
    }
}

#[test]
fn the_partitions_of_dynamodb_stay_independent() {
    let have_two_leaders = |seed| {
        let run = live("preset=dynamodb&fault=leader-crashes")
            .with_seed(seed)
            .run();
        let [first, second] = last_promotions(run.as_ref());
        first.leader != second.leader
    };
    assert!((0..20).any(have_two_leaders));
}
