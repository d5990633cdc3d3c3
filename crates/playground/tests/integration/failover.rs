//! Tests of failovers: their steps in a film, and that one copy takes over both partitions of live traffic.

use playground::live::JudgedRequests;
use replication::primitives::ids::{NodeId, Position};
use run_index::{FailoverOutcome, FailoverPhase, FailoverStep};
use test_support::sweep;

use super::captions::{said, watch};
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
            assert_eq!(
                JudgedRequests::from_run(run.as_ref()).losses,
                [],
                "{parameters}"
            );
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

/// The headlines of a film's failover. Each must stay long enough to be read, and have its own object on the stage.
fn steps_shown(parameters: &str) -> Vec<String> {
    let simulation = watch(&linked(parameters).unwrap().scenario(), ROUND_START);
    let end = simulation.episode().unwrap().end;
    let steps = simulation.with_run(|run, _| FailoverStep::all(run));
    let headline = |step: &FailoverStep| {
        let (start, until) = (
            SimTime(step.span_us.start),
            end.min(SimTime(step.span_us.end)),
        );
        let early = simulation.with_pacing(|pacing| {
            let [start_ms, until_ms] = [start, until].map(|at| pacing.screen_ms(at));
            assert!(until_ms - start_ms > 2_400.0, "{parameters}: {step:?}");
            pacing.time_at(start_ms + 500.0)
        });
        simulation.seek(early);
        let (stage, flights) = simulation.with_run(|run, index| {
            let stage = scene::stage(run, index, 930.0, 370.0, None);
            let flights = scene::flights(run, index, &stage, None);
            (stage, flights)
        });
        let has = |class: &str| {
            let mut shapes = stage.groups().into_iter().flat_map(|group| group.shapes);
            shapes.any(|shape| shape.class.contains(class))
        };
        let is_drawn = match (step.phase, step.outcome) {
            (FailoverPhase::Timeout, _) => has("countdown left"),
            (FailoverPhase::Election, _) => has("ballot") || !flights.is_empty(),
            (FailoverPhase::Redirect, FailoverOutcome::Redirected(_)) => has("redirected"),
            (FailoverPhase::Redirect, _) => has("is-cut") && !has("redirected"),
        };
        assert!(is_drawn, "{parameters}: {step:?}");
        said(&simulation).headline
    };
    steps.iter().map(headline).collect()
}

#[test]
fn a_film_shows_the_steps_of_its_failover_and_no_others() {
    let elected = [
        "Step 1 of 3: the timeout runs out.",
        "Step 2 of 3: the copies vote.",
        "Step 3 of 3: Alice is redirected.",
    ];
    let appointed = [elected[0], "Step 2 of 3: the manager chooses.", elected[2]];
    let cut_off = [
        "Step 1 of 2: the timeout runs out.",
        "Step 2 of 2: the copies vote.",
        "Alice is not redirected.",
    ];
    let failed = [
        "The timeout runs out.",
        "No failover: no copy can take over.",
    ];
    let cases: [(&str, &[&str]); 13] = [
        ("mode=async&whatif=leader-crashes", &elected),
        ("mode=sync&n=5&whatif=leader-crashes", &elected),
        ("mode=majority&n=12&whatif=leader-crashes", &elected),
        ("do=(crash:L,after:read)", &elected),
        ("preset=postgresql&n=2&whatif=leader-crashes", &appointed),
        ("preset=redis-sentinel&whatif=leader-crashes", &appointed),
        ("mode=semi-sync&whatif=network-splits", &cut_off),
        ("n=2&whatif=leader-crashes", &failed),
        ("n=2&do=(crash:L,after:read)", &failed),
        ("whatif=follower-down", &[]),
        ("do=(cut:L,from:F2,after:read)", &[]),
        ("mode=leaderless&whatif=leader-crashes", &[]),
        ("mode=multi-leader&whatif=leader-crashes", &[]),
    ];
    for (parameters, headlines) in cases {
        assert_eq!(
            steps_shown(&format!("v=4&{parameters}")),
            headlines,
            "{parameters}"
        );
    }
}

/// The caption of the third step is about a write that the film does not have.
#[test]
fn after_the_redirect_alices_write_goes_to_the_new_leader() {
    let write = "do=(client:Alice,write:(balance:7),after:read)";
    for system in ["mode=async", "preset=postgresql", "preset=etcd"] {
        let run = linked(&format!("v=4&{system}&whatif=leader-crashes&{write}"))
            .unwrap()
            .run();
        let last_writer = run
            .records()
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                Kind::Acknowledged { node, .. } => Some(FailoverOutcome::Redirected(node)),
                _ => None,
            });
        assert_eq!(
            last_writer,
            Some(FailoverStep::all(run.as_ref())[0].outcome),
            "{system}"
        );
    }
}
