//! Tests the facts beside the sliders against runs of live traffic and of payments.

use playback::episode::{BOB, CAROL};
use playground::live::{JudgedRequests, Tolerance};
use replication::scenario::presets::presets;
use test_support::sweep;

use super::live::live;
use super::*;

/// Runs traffic in which these copies crash during the warm-up. `None` unless writes and reads go on. Otherwise, whether a write
/// has failed before that.
fn with_down(parameters: &str, down: &[usize]) -> Option<bool> {
    let name = |copy: &usize| {
        if *copy == 0 {
            "L".to_owned()
        } else {
            format!("F{copy}")
        }
    };
    let crashes = String::from_iter(
        down.iter()
            .map(|copy| format!("&do=(crash:{})", name(copy))),
    );
    let run = live(&format!(
        "{parameters}{crashes}&with=(/limits/time_ms:45000)"
    ))
    .run();
    let mut requests = JudgedRequests::from_run(run.as_ref()).ended;
    requests.retain(|request| request.start >= SimTime(4_000_000));
    // Bob writes only after Alice has.
    let succeeds = |client| {
        requests
            .iter()
            .any(|own| own.op.client == client && !own.has_failed)
    };
    let has_stalled = requests
        .iter()
        .any(|request| request.is_write && request.has_failed);
    // A leader without a majority may take writes until it steps down.
    let last_write = requests.iter().rfind(|request| request.is_write);
    let lasts = last_write.is_some_and(|write| !write.has_failed);
    (lasts && succeeds(BOB) && succeeds(CAROL)).then_some(has_stalled)
}

/// Some ways to choose `count` of `n` copies: all of them up to four copies, and else all that are neighbours, with and without the first.
fn choices(n: usize, count: usize) -> Vec<Vec<usize>> {
    let ring = |first: usize, size: usize, skipped: usize| {
        Vec::from_iter((0..size).map(|step| skipped + (first + step) % (n - skipped)))
    };
    let mut all = Vec::from_iter((0..n).map(|first| ring(first, count, 0)));
    if count > 0 {
        all.extend((0..n - 1).map(|first| [vec![0], ring(first, count - 1, 1)].concat()));
    }
    all.iter_mut().for_each(|choice| choice.sort_unstable());
    all.sort();
    all.dedup();
    all
}

#[test]
fn with_that_many_copies_down_it_answers_and_with_one_more_it_does_not() {
    let modes = [
        "async",
        "semi-sync",
        "sync",
        "majority",
        "multi-leader",
        "leaderless",
        "leaderless&w=1&r=2",
    ];
    let cases = (2..=12).flat_map(|n| modes.map(|mode| (n, mode)));
    for (n, mode) in sweep(cases).chain([(3, "semi-sync")]) {
        let parameters = format!("n={n}&mode={mode}");
        let Tolerance {
            worst_case,
            best_case,
            stall_us,
            ..
        } = Tolerance::measure(&live(&parameters));
        let outcomes = |count| {
            choices(n, count)
                .into_iter()
                .map(|down| with_down(&parameters, &down))
        };
        assert!(
            outcomes(worst_case).all(|outcome| outcome.is_some()),
            "{parameters}"
        );
        assert!(
            outcomes(worst_case + 1).any(|outcome| outcome.is_none()),
            "{parameters}"
        );
        assert!(
            outcomes(best_case + 1).all(|outcome| outcome.is_none()),
            "{parameters}"
        );
        let followers = Vec::from_iter(n - best_case..n);
        assert_eq!(
            with_down(&parameters, &followers),
            Some(stall_us > 0),
            "{parameters}"
        );
        assert_eq!(stall_us > 0, mode == "semi-sync", "{parameters}");
    }
}

#[test]
fn so_does_each_preset_while_its_leader_is_up() {
    for preset in sweep(presets()) {
        let parameters = format!("preset={}", preset.id);
        let Tolerance {
            best_case,
            machines,
            ..
        } = Tolerance::measure(&live(&parameters));
        let machines = machines.unwrap_or(3);
        let answers = |count: usize| {
            let all = match &*preset.kind {
                "leaderless" => subsets(machines, count),
                _ => vec![Vec::from_iter(machines - count..machines)],
            };
            all.iter()
                .all(|down| with_down(&parameters, down).is_some())
        };
        assert!(
            answers(best_case) && !answers(best_case + 1),
            "{parameters}"
        );
    }
}

/// All ways to choose `count` of `n` machines.
fn subsets(n: usize, count: usize) -> Vec<Vec<usize>> {
    let sets = (0..1_u32 << n).filter(|set| set.count_ones() as usize == count);
    sets.map(|set| Vec::from_iter((0..n).filter(|machine| set >> machine & 1 == 1)))
        .collect()
}

#[test]
fn with_more_machines_than_copies_the_fact_counts_machines() {
    for (preset, expected) in [
        ("dynamo", "any 3 of 5 machines may be down"),
        ("cassandra-quorum", "any 1 of 5 machines may be down"),
        ("cassandra-all", "1 machine down can stop it"),
        ("cassandra-local-quorum", "works with any 1 copy down"),
    ] {
        let fact = Tolerance::measure(&live(&format!("preset={preset}"))).fact();
        assert_eq!(fact, expected);
    }
}
